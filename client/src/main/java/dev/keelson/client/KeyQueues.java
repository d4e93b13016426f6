package dev.keelson.client;

import dev.keelson.api.status.StatusCode;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Lets the threads of one client update a key in turn, so that they do not conflict. Thread-safe.
 */
final class KeyQueues {
  private final Map<Bytes, Turns> queues = new ConcurrentHashMap<>();

  private static final class Turns {
    final ReentrantLock lock = new ReentrantLock(true);

    /** Guarded by the map. */
    int users;
  }

  /**
   * Runs the action after those that have queued for the key earlier.
   *
   * @throws UnavailableException if the deadline passes or the thread is interrupted before that
   */
  <T> T inTurn(Bytes key, Deadline deadline, Supplier<T> action) {
    Turns turns =
        queues.compute(
            key,
            (unused, known) -> {
              Turns joined = known == null ? new Turns() : known;
              joined.users++;
              return joined;
            });
    try {
      if (!turns.lock.tryLock(deadline.left().toNanos(), TimeUnit.NANOSECONDS)) {
        throw timedOut(key);
      }
      try {
        return action.get();
      } finally {
        turns.lock.unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnavailableException(StatusCode.CANCELLED, "request cancelled before it was sent");
    } finally {
      queues.compute(key, (unused, known) -> --turns.users == 0 ? null : turns);
    }
  }

  static UnavailableException timedOut(Bytes key) {
    return new UnavailableException(
        StatusCode.DEADLINE_EXCEEDED, "timed out because of concurrent updates of " + key);
  }
}
