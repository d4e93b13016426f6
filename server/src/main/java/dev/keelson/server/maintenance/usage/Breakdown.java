package dev.keelson.server.maintenance.usage;

import dev.keelson.api.usage.Space;
import dev.keelson.api.usage.UsageCursor;
import dev.keelson.api.usage.UsageRequest;
import dev.keelson.api.usage.UsageResponse;
import dev.keelson.raft.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Divides the space under one prefix among its children, in memory that the request's limit fixes.
 * Versions must come in key order. Not thread-safe.
 */
public final class Breakdown {
  public static final int DEFAULT_LIMIT = 200;
  public static final int MAX_LIMIT = 1_000;

  private final UsageRequest request;
  private final int limit;
  private final Tally total;
  private final Tally direct = new Tally(Bytes.EMPTY);
  private final Tally others = new Tally(Bytes.EMPTY);
  private final Top<Tally> largest;
  private final TopKeys keys = new TopKeys(TopKeys.LISTED);
  private long otherChildren;

  /** Replaces {@link #largest} if the request asks for all children. */
  private final List<Tally> inOrder = new ArrayList<>();

  /** The child of the last key; further keys may belong to it. */
  private @Nullable Tally open;

  public Breakdown(UsageRequest request) {
    this.request = request;
    this.limit = limitOf(request);
    this.total = new Tally(Prefixes.bytes(request.getPrefix()));
    this.largest = new Top<>(limit, Tally.LARGEST_FIRST);
  }

  static int limitOf(UsageRequest request) {
    long asked = Integer.toUnsignedLong(request.getLimit());
    return asked == 0 ? DEFAULT_LIMIT : (int) Math.min(asked, MAX_LIMIT);
  }

  /**
   * Counts a version, or several that are not live.
   *
   * @param liveVersion the key's version number if this is its current value, otherwise 0
   * @param recent whether it was written during the period of growth
   */
  public void count(Bytes key, long bytes, long liveVersion, boolean recent) {
    if (open != null && !Prefixes.startsWith(key, open.prefix)) {
      closeChild();
    }
    if (open == null) {
      int length = Prefixes.childLength(key, total.prefix.length());
      open = length == Prefixes.NONE ? null : new Tally(Prefixes.head(key, length));
    }
    boolean live = liveVersion > 0;
    (open == null ? direct : open).count(bytes, live, recent);
    total.count(bytes, live, recent);
    if (live && request.getKeys()) {
      keys.offer(key, bytes, liveVersion);
    }
  }

  /** Whether a listing of all children has as many as one response may hold. */
  boolean isFull() {
    return inOrder.size() >= limit;
  }

  /** Completes the current child; called after the last key. */
  void closeChild() {
    if (open != null) {
      addChild(open);
      open = null;
    }
  }

  private void addChild(Tally child) {
    if (request.getAll()) {
      inOrder.add(child);
      return;
    }
    var dropped = largest.offer(child);
    if (dropped != null) {
      others.add(dropped);
      otherChildren++;
    }
  }

  /** Takes sums that were counted elsewhere. Children beyond the known ones become the others. */
  void fill(Tally sum, Tally directKeys, List<Tally> knownChildren, long unknownChildren) {
    total.add(sum);
    direct.add(directKeys);
    others.add(sum).subtract(directKeys);
    knownChildren.forEach(others::subtract);
    otherChildren += unknownChildren;
    knownChildren.forEach(this::addChild);
  }

  TopKeys keys() {
    return keys;
  }

  /** Adds the state to a cursor. */
  void save(UsageCursor.Builder cursor) {
    var counted = response(Tally::saved);
    cursor.setCounted(request.getAll() ? counted.clearChildren() : counted);
    if (open != null) {
      cursor.setOpenChild(open.saved());
    }
  }

  void restore(UsageCursor cursor) {
    var counted = cursor.getCounted();
    total.add(Tally.restored(counted.getTotal()));
    direct.add(Tally.restored(counted.getDirect()));
    others.add(Tally.restored(counted.getOthers()));
    otherChildren = counted.getOtherChildren();
    counted.getChildrenList().stream().limit(limit).map(Tally::restored).forEach(this::addChild);
    keys.restore(counted, request.getPrefix());
    open = cursor.hasOpenChild() ? Tally.restored(cursor.getOpenChild()) : null;
  }

  /** The final figures, without growth. */
  public UsageResponse.Builder finish() {
    closeChild();
    return response(tally -> tally.space().build());
  }

  /** The figures so far, with each row as the function describes it. */
  UsageResponse.Builder response(Function<Tally, Space> describe) {
    var children = request.getAll() ? inOrder : largest.sorted();
    return keys.addTo(UsageResponse.newBuilder())
        .setTotal(describe.apply(total))
        .addAllChildren(children.stream().map(describe).toList())
        .setOthers(others.space())
        .setOtherChildren(otherChildren)
        .setDirect(direct.space());
  }
}
