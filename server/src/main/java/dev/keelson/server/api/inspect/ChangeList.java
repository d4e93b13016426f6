package dev.keelson.server.api.inspect;

import com.google.protobuf.ByteString;
import dev.keelson.api.inspect.ChangesRequest;
import dev.keelson.api.inspect.ChangesResponse;
import dev.keelson.api.inspect.Cursor;
import dev.keelson.api.inspect.KeyChange;
import dev.keelson.api.inspect.RevisionChanges;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.storage.mvcc.Change;
import dev.keelson.storage.mvcc.Revision;
import java.util.ArrayList;
import java.util.List;

/** One call of Inspect.Changes. */
final class ChangeList {
  private static final int MAX_EXAMINED = 20_000;
  private static final int MAX_REVISIONS = 1_000;
  private static final int DEFAULT_REVISIONS = 100;
  private static final int DEFAULT_KEYS = 10;

  /** An empty store is at revision 1. */
  private static final long FIRST_CHANGE = 2;

  private final ChangesRequest request;
  private final Inspection on;
  private final ReadableKeys readable;
  private final Origins origins;
  private final ChangeFilter filter;
  private final int limit;
  private final int keysPerRevision;
  private final List<RevisionChanges.Builder> rows = new ArrayList<>();
  private int examined;

  private ChangeList(ChangesRequest request, Inspection on) {
    this.request = request;
    this.on = on;
    this.readable = on.readable();
    this.origins = new Origins(on);
    this.filter = new ChangeFilter(request, origins);
    this.limit = Requests.limit("limit", request.getLimit(), DEFAULT_REVISIONS, MAX_REVISIONS);
    this.keysPerRevision =
        Requests.limit(
            "keys_per_revision", request.getKeysPerRevision(), DEFAULT_KEYS, MAX_EXAMINED);
  }

  static ChangesResponse read(ChangesRequest request, Inspection on) {
    var unused = on.readable().requireSome(WireBytes.of(request.getPrefix()));
    return new ChangeList(request, on).read();
  }

  private ChangesResponse read() {
    var first = first();
    long wanted =
        Math.max(FIRST_CHANGE, Requests.notNegative("min_revision", request.getMinRevision()));
    long oldest = Math.max(wanted, on.compactRevision());
    var next = on.view().content().browser().changes(first, oldest, MAX_EXAMINED, this::take);
    var response =
        ChangesResponse.newBuilder()
            .setHeader(on.header())
            .setCompactRevision(on.compactRevision())
            .setFiltered(filter.isActive())
            .setCompacted(next.isEmpty() && wanted < oldest && wanted <= first.main());
    for (var row : rows) {
      origins.of(row.getRevision()).ifPresent(row::setOrigin);
      response.addRevisions(row);
    }
    if (next.isPresent()) {
      var cursor =
          Cursor.newBuilder().setRevision(next.get().main()).setChange((int) next.get().sub());
      response.setCursor(cursor.build().toByteString()).setNextRevision(cursor.getRevision());
    }
    return response.build();
  }

  private Revision first() {
    if (!request.getCursor().isEmpty()) {
      var cursor = Requests.cursor(request.getCursor());
      return new Revision(Requests.revision(cursor.getRevision(), on), cursor.getChange());
    }
    long newest = on.view().revision();
    long max = Requests.notNegative("max_revision", request.getMaxRevision());
    return new Revision(max == 0 ? newest : Math.min(max, newest), 0);
  }

  /** Returns false if the change is left for the next call. */
  private boolean take(Change change) {
    long revision = change.revision().main();
    boolean isNewRow = rows.isEmpty() || rows.getLast().getRevision() != revision;
    if ((isNewRow && rows.size() == limit)
        || examined == MAX_EXAMINED
        || (examined > 0 && on.budget().isSpent())) {
      return false;
    }
    examined++;
    var key = WireBytes.of(change.key());
    var listed = KeyChange.newBuilder().setDeleted(true);
    if (change instanceof Change.Put put) {
      listed.setDeleted(false).setVersion(put.kv().version());
      listed.setValueBytes(put.kv().value().length());
    }
    if (!readable.contains(change.key())) {
      return true; // counts only as time: otherwise the cursor would disclose its size
    }
    on.budget().spend(key.size() + listed.getValueBytes());
    if (filter.accepts(revision, key, listed)) {
      if (isNewRow) {
        rows.add(RevisionChanges.newBuilder().setRevision(revision));
      }
      var row = rows.getLast();
      row.setPuts(row.getPuts() + (listed.getDeleted() ? 0 : 1));
      row.setDeletes(row.getDeletes() + (listed.getDeleted() ? 1 : 0));
      if (row.getKeysCount() < keysPerRevision) {
        // A copy, because the key shares its array with the value.
        row.addKeys(listed.setKey(ByteString.copyFrom(key.toByteArray())));
      }
    }
    return true;
  }
}
