package dev.keelson.server.state.watch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Shares the memory for waiting deliveries so that no stream can keep it from the others (WA-fair).
 *
 * <ul>
 *   <li>Backlogs may fill half of {@link WatchLimits#maxWaitingBytes}. The other half is reserved
 *       for streams that have little waiting.
 *   <li>An event is never split, so one delivery may be larger than that half. One such delivery
 *       may wait at a time, outside the limit.
 *   <li>If a stream that keeps up still finds no memory, the stalled streams that hold it are
 *       ended.
 * </ul>
 *
 * <p>Confined to the hub's thread.
 */
final class DeliveryMemory {
  static final long CHECK_NANOS = 250_000_000;

  /**
   * A stream is stalled after this many checks without progress. Counting checks rather than time
   * keeps a pause of this process from being blamed on its clients.
   */
  static final int STALLED_CHECKS = 12;

  /** The backlog that counts as little is at most this fraction of a stream's limit. */
  private static final int SHARES_PER_STREAM = 16;

  private final WatchLimits limits;
  private final AtomicLong waitingBytes;
  private final Set<WatchStream> streams = new LinkedHashSet<>();

  /** Streams with watchers that wait for memory. */
  private final Set<WatchStream> blocked = new LinkedHashSet<>();

  /** The stream that received the latest oversized delivery. */
  private @Nullable WatchStream oversized;

  private boolean checking;
  private long checkedNanos;

  DeliveryMemory(WatchLimits limits, AtomicLong waitingBytes) {
    this.limits = limits;
    this.waitingBytes = waitingBytes;
  }

  void add(WatchStream stream) {
    streams.add(stream);
  }

  void remove(WatchStream stream) {
    streams.remove(stream);
    blocked.remove(stream);
    if (oversized == stream) {
      oversized = null;
    }
  }

  /** A copy of all streams that have ever had a delivery, which includes all with watchers. */
  List<WatchStream> streams() {
    return List.copyOf(streams);
  }

  int blockedStreams() {
    return blocked.size();
  }

  /** Whether a delivery may be added to the stream; if so, the caller must add it. */
  boolean admit(WatchStream stream, long bytes) {
    if (!keepsUp(stream, bytes) || !fits(bytes)) {
      return false;
    }
    if (bytes > half()) {
      oversized = stream;
    }
    return true;
  }

  /** The size up to which a batch from history is admitted; a single revision may be larger. */
  long batchBytes(WatchStream stream) {
    long used = used();
    return stream.waitingBytes() > share()
        ? half() - used
        : Math.min(limits.maxWaitingBytes() - used, Math.max(share(), half() - used));
  }

  /** Keeps a watcher waiting until a delivery of this size is admitted. */
  void block(Watcher watcher, long bytes) {
    var stream = watcher.stream;
    stream.neededBytes = blocked.add(stream) ? bytes : Math.min(stream.neededBytes, bytes);
    stream.blocked.add(watcher);
    stream.setBlocked(true);
  }

  /** Passes on the blocked watchers that can continue; returns whether there were any. */
  boolean unblock(CatchUp catchUp) {
    boolean any = false;
    for (var candidates = blocked.iterator(); candidates.hasNext(); ) {
      var stream = candidates.next();
      if (isReady(stream) && fits(stream.neededBytes)) {
        candidates.remove();
        stream.setBlocked(false);
        stream.blocked.forEach(catchUp::add);
        stream.blocked.clear();
        any = true;
      }
    }
    return any;
  }

  /** The time until {@link #evictions} must be called again. */
  long nanosUntilDue(long nowNanos) {
    return checking ? checkedNanos + CHECK_NANOS - nowNanos : Long.MAX_VALUE;
  }

  /** The stalled streams that must end because others wait for their memory. */
  List<WatchStream> evictions(long nowNanos) {
    if (checking && nanosUntilDue(nowNanos) > 0) {
      return List.of();
    }
    checkedNanos = nowNanos;
    checking = waitingBytes.get() > quarter();
    if (!checking) {
      return List.of();
    }
    var stalled = new ArrayList<Holder>();
    for (var stream : streams) {
      if (stream.countCheckWithoutProgress() >= STALLED_CHECKS) {
        stalled.add(new Holder(stream, stream.waitingBytes()));
      }
    }
    return stalled.isEmpty() ? List.of() : inTheWay(stalled);
  }

  /** A stream and what it held at a check; the stream's own count changes on another thread. */
  private record Holder(WatchStream stream, long bytes) {}

  private List<WatchStream> inTheWay(List<Holder> stalled) {
    var evicted = new ArrayList<WatchStream>();
    var holder = oversized;
    if (holder != null
        && oversizedBytes() > 0
        && stalled.removeIf(one -> one.stream == holder)
        && isStarving(true)) {
      evicted.add(holder);
    }
    if (isStarving(false)) {
      // With a quarter left to stalled streams, any ordinary delivery fits once the others drain.
      long held = stalled.stream().mapToLong(Holder::bytes).sum();
      stalled.sort(Comparator.comparingLong(Holder::bytes).reversed());
      for (int i = 0; held > quarter(); i++) {
        evicted.add(stalled.get(i).stream);
        held -= stalled.get(i).bytes;
      }
    }
    return evicted;
  }

  /** Whether a stream waits only because other streams hold the memory. */
  private boolean isStarving(boolean forOversized) {
    return blocked.stream()
        .anyMatch(
            stream ->
                (stream.neededBytes > half()) == forOversized
                    && stream.checksWithoutProgress < STALLED_CHECKS
                    && isReady(stream)
                    && !fits(stream.neededBytes));
  }

  private boolean isReady(WatchStream stream) {
    return stream.isHalfEmpty(limits) && keepsUp(stream, stream.neededBytes);
  }

  private boolean keepsUp(WatchStream stream, long bytes) {
    return stream.hasRoom(bytes, limits)
        && (used() + bytes <= half() || stream.waitingBytes() <= share());
  }

  private boolean fits(long bytes) {
    return bytes > half() ? oversizedBytes() == 0 : used() + bytes <= limits.maxWaitingBytes();
  }

  /** Shrinks as more streams are slow, so that together they leave part of the reserve free. */
  private long share() {
    return Math.min(limits.maxStreamBytes() / SHARES_PER_STREAM, quarter() / (blocked.size() + 1));
  }

  private long used() {
    return waitingBytes.get() - oversizedBytes();
  }

  private long oversizedBytes() {
    long bytes = oversized == null ? 0 : oversized.waitingBytes();
    return bytes > half() ? bytes : 0;
  }

  private long half() {
    return limits.maxWaitingBytes() / 2;
  }

  private long quarter() {
    return limits.maxWaitingBytes() / 4;
  }
}
