package dev.keelson.client.recipe;

import dev.keelson.client.Attempt;
import dev.keelson.client.Bytes;
import dev.keelson.client.Coordination;
import dev.keelson.client.Deadline;
import dev.keelson.client.KeyValue;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the threads of one queue object from competing. Each claims another element, and only one
 * idle thread watches the queue. Thread-safe.
 */
final class QueueThreads {
  private final Semaphore watching = new Semaphore(1, true);

  /** Those that do not wait for their turn to watch. Guarded by this, as are their fields. */
  private final Set<Taker> active = new HashSet<>();

  /** One call of {@code take}. */
  final class Taker implements AutoCloseable {
    /** What other threads have been claiming since this thread's last read began. */
    private final Set<Bytes> taken = new HashSet<>();

    private @Nullable Attempt attempt;
    private @Nullable Bytes claiming;
    private boolean watches;

    /** Returns how many of the elements that the read finds may go to other threads. */
    int beginRead(Attempt current) {
      synchronized (QueueThreads.this) {
        attempt = current;
        active.add(this);
        taken.clear();
        for (Taker other : active) {
          if (other.claiming != null) {
            taken.add(other.claiming);
          }
        }
        return active.size() - 1;
      }
    }

    List<KeyValue> remaining(List<KeyValue> free, int limit) {
      synchronized (QueueThreads.this) {
        return free.stream().filter(one -> !taken.contains(one.key())).limit(limit).toList();
      }
    }

    /** As {@link #remaining}, and keeps other threads from choosing the first of them. */
    List<KeyValue> beginClaim(List<KeyValue> free, int limit) {
      synchronized (QueueThreads.this) {
        var candidates = remaining(free, limit);
        if (!candidates.isEmpty()) {
          Bytes first = candidates.get(0).key();
          claiming = first;
          active.forEach(other -> other.taken.add(first));
          stopWatching();
        }
        return candidates;
      }
    }

    /** The claim has won this element, which can be a later candidate, or none. */
    void endClaim(@Nullable Bytes won) {
      synchronized (QueueThreads.this) {
        boolean wonFirst = claiming != null && Objects.equals(claiming, won);
        claiming = null;
        for (Taker other : active) {
          // The first candidate may still be free, which no later event would report.
          if (!wonFirst && other != this && other.attempt != null) {
            other.attempt.retryNow();
          }
        }
      }
    }

    /** Returns whether this thread is the one that watches, without waiting. */
    boolean tryToWatch() throws InterruptedException {
      watches = watches || watching.tryAcquire(0, TimeUnit.NANOSECONDS);
      return watches;
    }

    /** Returns false if the deadline passes first. */
    boolean awaitTurnToWatch(Coordination coordination, Deadline deadline)
        throws InterruptedException {
      leave();
      watches = coordination.acquire(watching, deadline);
      return watches;
    }

    private void stopWatching() {
      if (watches) {
        watches = false;
        watching.release();
      }
    }

    private void leave() {
      synchronized (QueueThreads.this) {
        active.remove(this);
      }
    }

    @Override
    public void close() {
      leave();
      stopWatching();
    }
  }

  /** Makes the threads that are reading or watching read again. */
  synchronized void wakeUp() {
    for (Taker taker : active) {
      if (taker.attempt != null) {
        taker.attempt.retryNow();
      }
    }
  }

  Taker enter() {
    return new Taker();
  }
}
