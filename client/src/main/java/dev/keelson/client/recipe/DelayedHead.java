package dev.keelson.client.recipe;

import dev.keelson.client.Attempt;
import dev.keelson.client.Bytes;
import dev.keelson.client.Coordination;
import dev.keelson.client.Deadline;
import dev.keelson.client.KeyRange;
import dev.keelson.client.WatchSpec;
import dev.keelson.client.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the delayed elements at the head of a queue, so that scans can start after them. They
 * are skipped for one scan interval, and then for as long as a watch reports no change among them.
 * Thread-safe.
 */
final class DelayedHead {
  /** A queue object is never closed, so its watches must expire. */
  private static final Duration WATCH_TIME = Duration.ofMinutes(5);

  private final Coordination coordination;
  private final QueueKeys keys;
  private final Runnable wakeUp;
  private final AtomicLong changes = new AtomicLong();
  private @Nullable Start start;
  private @Nullable Watched watched;

  /** The ordered elements before this key were claimed or delayed after this many changes. */
  record Start(Bytes key, Deadline expiry, long changes) {}

  private record Watched(Bytes end, Deadline expiry, List<Watcher> watchers) {}

  DelayedHead(Coordination coordination, QueueKeys keys, Runnable wakeUp) {
    this.coordination = coordination;
    this.keys = keys;
    this.wakeUp = wakeUp;
  }

  /** Call this before a scan from the head, for its {@link Start}. */
  long changes() {
    return changes.get();
  }

  /** Returns null if the scan must start at the head. */
  synchronized @Nullable Start start(Attempt attempt) {
    if (start == null || (isWatched(start.key) && start.changes == changes.get())) {
      return start;
    }
    if (start.expiry.isOver()) {
      return null;
    }
    attempt.retryAfter(start.expiry.left()); // the wake-up may have been for a skipped element
    return start;
  }

  /** Only a head that has stayed the same for a scan interval is worth a watch. */
  synchronized void set(@Nullable Start next) {
    Start last = start;
    start = next;
    if (next != null
        && last != null
        && last.expiry.isOver()
        && last.key.equals(next.key)
        && !isWatched(next.key)) {
      watch(next.key);
    }
  }

  private boolean isWatched(Bytes end) {
    return watched != null && watched.end.equals(end) && !watched.expiry.isOver();
  }

  private void watch(Bytes end) {
    if (watched != null) {
      watched.watchers.forEach(Watcher::close);
    }
    Bytes mark = keys.elements().plus(ElementId.MARK);
    var added = WatchSpec.of(KeyRange.between(mark, end)).withoutDeletes();
    var returned =
        WatchSpec.of(KeyRange.between(keys.claimOf(mark), keys.claimOf(end))).withoutPuts();
    var expiry = Deadline.in(WATCH_TIME);
    watched =
        new Watched(
            end,
            expiry,
            List.of(
                coordination.signalUntil(added, expiry, this::changed),
                coordination.signalUntil(returned, expiry, this::changed)));
  }

  /** Many later elements are delayed too, which a scan from the head will include. */
  void outgrown() {
    changes.incrementAndGet();
  }

  private void changed() {
    changes.incrementAndGet();
    wakeUp.run();
  }
}
