package dev.keelson.server.api.inspect;

import com.google.protobuf.ByteString;
import dev.keelson.api.inspect.Child;
import dev.keelson.api.inspect.ChildrenRequest;
import dev.keelson.api.inspect.ChildrenResponse;
import dev.keelson.api.inspect.Cursor;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.storage.mvcc.KeyCursor;
import dev.keelson.storage.mvcc.KeyInterval;
import dev.keelson.storage.mvcc.KeyVersion;
import dev.keelson.storage.mvcc.StoreBrowser;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One call of Inspect.Children. It seeks past each prefix, so large ones cost no more. */
final class ChildList {
  private static final int MAX_CHILDREN = 200;
  private static final int MAX_COUNTED = 20_000;

  /** Counted while listing, so the counts of small prefixes are exact on a slow machine too. */
  private static final int ALWAYS_COUNTED = MAX_COUNTED / MAX_CHILDREN;

  private final ChildrenRequest request;
  private final Inspection on;
  private final StoreBrowser browser;
  private final Origins origins;
  private final long revision;
  private final int limit;
  private final List<Child.Builder> children = new ArrayList<>();

  /** The prefix whose keys are being visited. */
  private Child.@Nullable Builder open;

  private long counted;

  private ChildList(ChildrenRequest request, Inspection on) {
    this.request = request;
    this.on = on;
    this.browser = on.view().content().browser();
    this.origins = new Origins(on);
    this.revision = Requests.revision(request.getRevision(), on);
    this.limit = Requests.limit("limit", request.getLimit(), MAX_CHILDREN, MAX_CHILDREN);
  }

  static ChildrenResponse read(ChildrenRequest request, Inspection on) {
    var readable = on.readable().requireSome(WireBytes.of(request.getPrefix()));
    return new ChildList(request, on).read(readable);
  }

  private ChildrenResponse read(List<KeyInterval> readable) {
    if (revision < on.compactRevision()) {
      throw new InspectException(EtcdError.COMPACTED);
    }
    var response =
        ChildrenResponse.newBuilder()
            .setHeader(on.header())
            .setCompactRevision(on.compactRevision());
    var cursor = Requests.cursor(request.getCursor());
    open = cursor.hasOpen() ? cursor.getOpen().toBuilder() : null;
    try (var keys = browser.keys(readable, revision, request.getWithDeleted())) {
      keys.skipTo(WireBytes.of(cursor.getKey()));
      response.setCursor(list(keys));
    }
    countLargePrefixes();
    children.forEach(response::addChildren);
    return response.build();
  }

  /** Returns the cursor of the response. */
  private ByteString list(KeyCursor keys) {
    do {
      var found = keys.step();
      if (found.isPresent()) {
        var key = found.get().key();
        if (open != null && !WireBytes.of(key).startsWith(open.getKey())) {
          finishOpen();
        }
        if (children.size() == limit) {
          return cursorAt(key);
        }
        on.budget().spend(key.length());
        add(found.get(), keys);
      }
    } while (!keys.isDone() && !on.budget().isSpent());
    if (!keys.isDone()) {
      return cursorAt(keys.position());
    }
    finishOpen();
    return ByteString.EMPTY;
  }

  private ByteString cursorAt(Bytes key) {
    var cursor = Cursor.newBuilder().setKey(WireBytes.of(key));
    return (open == null ? cursor : cursor.setOpen(open)).build().toByteString();
  }

  private void add(KeyVersion found, KeyCursor keys) {
    var key = found.key();
    int end = request.getPrefix().size();
    while (end < key.length() && key.at(end) != '/') {
      end++;
    }
    if (end == key.length()) {
      children.add(
          Child.newBuilder()
              .setKey(WireBytes.of(key))
              .setDeleted(found.isDelete())
              .setVersion(origins.describe(found)));
      return;
    }
    var prefix = key.slice(0, end + 1);
    if (open == null) {
      open = Child.newBuilder().setKey(WireBytes.of(prefix)).setIsPrefix(true).setDeleted(true);
    }
    if (found.isDelete()) {
      return;
    }
    open.setDeleted(false);
    if (request.getWithCounts() && open.getKeys() < ALWAYS_COUNTED) {
      count(open, found);
    } else {
      open.setAtLeast(request.getWithCounts());
      finishOpen();
      keys.skipTo(KeyInterval.ofPrefix(prefix).to());
    }
  }

  private void finishOpen() {
    if (open != null) {
      children.add(open);
      open = null;
    }
  }

  private void count(Child.Builder prefix, KeyVersion key) {
    counted++;
    prefix.setKeys(prefix.getKeys() + 1).setValueBytes(prefix.getValueBytes() + key.valueBytes());
  }

  /** Divides what is left of the call among the prefixes whose count has stopped early. */
  private void countLargePrefixes() {
    var large = children.stream().filter(Child.Builder::getAtLeast).toList();
    for (int i = 0; i < large.size() && !on.budget().isSpent(); i++) {
      long share = (MAX_COUNTED - counted) / (large.size() - i);
      if (share > ALWAYS_COUNTED) {
        recount(large.get(i), share);
      }
    }
  }

  private void recount(Child.Builder prefix, long share) {
    var readable = on.readable().within(KeyInterval.ofPrefix(WireBytes.of(prefix.getKey())));
    var totals = Child.newBuilder();
    try (var keys = browser.keys(readable, revision, false)) {
      while (!keys.isDone() && totals.getKeys() < share && !on.budget().isSpent()) {
        keys.step().ifPresent(key -> count(totals, key));
        on.budget().spend(keys.position().length());
      }
      if (totals.getKeys() > prefix.getKeys()) {
        prefix
            .setKeys(totals.getKeys())
            .setValueBytes(totals.getValueBytes())
            .setAtLeast(!keys.isDone());
      }
    }
  }
}
