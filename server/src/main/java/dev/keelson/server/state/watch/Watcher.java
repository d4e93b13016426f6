package dev.keelson.server.state.watch;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One watcher of a stream. Any thread may read its final fields; the others are confined to the
 * hub's thread.
 *
 * <p>A full garbage collection pauses the member in proportion to its live objects, so a watcher
 * has as few as possible.
 */
final class Watcher implements WatcherGroup {
  /** Approximate memory of a watcher beside its key. */
  static final int OVERHEAD_BYTES = 256;

  /** Has at most 32 entries. */
  private static final Map<WatchSpec.Options, WatchSpec.Options> SHARED_OPTIONS =
      new ConcurrentHashMap<>();

  final WatchStream stream;
  final long id;
  final byte[] key;

  /** Null for a single key, and empty for all keys from {@link #key} on. */
  final byte @Nullable [] rangeEnd;

  final WatchSpec.Options options;
  final long startRevision;
  State state = State.LIVE;

  /**
   * All matching events below this revision were sent. A live watcher has also seen what the hub
   * has processed.
   */
  long next;

  /** Whether it got an answer since the last progress notification (W27). */
  boolean answered;

  /** Whether its client has lost the permission. It is removed at the next flush (W7). */
  boolean revoked;

  /** Matching events of the revision that is being delivered. */
  List<WatchEvent> gathered = List.of();

  /**
   * Its position in a {@link WatcherSet}: of the hub's index while live, of a scan's index while
   * scanned.
   */
  int slot;

  /** Events found in history and not sent yet. */
  @Nullable Lag lag;

  enum State {
    /** Up to date: in the index, gets every change. */
    LIVE,
    /** Lagging: waits for a scan of history. */
    LAGGING,
    /** Lagging: a scan is under way. */
    SCANNING,
    /** Ended by a compaction; keeps its id until it is cancelled (W25). */
    COMPACTED,
    GONE
  }

  Watcher(WatchStream stream, long id, WatchSpec spec) {
    this.stream = stream;
    this.id = id;
    switch (spec.range()) {
      case KeyRange.Single(var single) -> {
        this.key = single.toArray();
        this.rangeEnd = null;
      }
      case KeyRange.HalfOpen(var from, var to) -> {
        this.key = from.toArray();
        this.rangeEnd = to.toArray();
      }
      case KeyRange.From(var from) -> {
        this.key = from.toArray();
        this.rangeEnd = RangeTree.INFINITY;
      }
    }
    this.options = SHARED_OPTIONS.computeIfAbsent(spec.options(), first -> first);
    this.startRevision = spec.startRevision();
  }

  KeyRange range() {
    var from = Bytes.wrap(key);
    if (rangeEnd == null) {
      return new KeyRange.Single(from);
    }
    return rangeEnd.length == 0
        ? new KeyRange.From(from)
        : new KeyRange.HalfOpen(from, Bytes.wrap(rangeEnd));
  }

  @Override
  public WatcherGroup add(Watcher watcher) {
    return new WatcherSet(this).add(watcher);
  }

  @Override
  public @Nullable WatcherGroup remove(Watcher watcher) {
    return null;
  }

  @Override
  public void forEach(Consumer<Watcher> action) {
    action.accept(this);
  }

  /** The revision at which the next scan for it begins. */
  long position() {
    return lag == null ? next : lag.reached;
  }

  void gather(WatchEvent event) {
    switch (gathered.size()) {
      case 0 -> gathered = List.of(event); // nearly all revisions have one event
      case 1 -> {
        gathered = new ArrayList<>(gathered);
        gathered.add(event);
      }
      default -> gathered.add(event);
    }
  }

  long bytes() {
    return bytes(range());
  }

  static long bytes(KeyRange range) {
    return OVERHEAD_BYTES
        + switch (range) {
          case KeyRange.Single(Bytes key) -> key.length();
          case KeyRange.HalfOpen(Bytes from, Bytes to) -> (long) from.length() + to.length();
          case KeyRange.From(Bytes from) -> from.length();
        };
  }
}
