package dev.keelson.clientbench;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Counts the events that listeners have received. Thread-safe. */
final class Told {
  private static final int ATTEMPTS = 60;
  private static final int LOST_AFTER_SECONDS = 60;

  private final Semaphore events = new Semaphore(0);

  /**
   * Starts the watchers and returns when each of them receives events, since jetcd does not report
   * when a watch has started.
   */
  void stand(Subject subject, byte[] key, int watchers) throws InterruptedException {
    for (int i = 0; i < watchers; i++) {
      subject.watch(key, events::release);
    }
    boolean standing = false;
    for (int attempt = 0; attempt < ATTEMPTS && !standing; attempt++) {
      events.drainPermits();
      subject.put(key, key);
      standing = events.tryAcquire(watchers, 1, TimeUnit.SECONDS);
    }
    if (!standing) {
      throw new IllegalStateException(
          "timed out waiting for %d watchers to start".formatted(watchers));
    }
    // One more put: once its events are here, none of the attempts are outstanding.
    subject.put(key, key);
    await(watchers);
    events.drainPermits();
  }

  /**
   * Waits for this many more events.
   *
   * @throws IllegalStateException after a minute: an event was lost
   */
  void await(int count) throws InterruptedException {
    if (!events.tryAcquire(count, LOST_AFTER_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException(
          "received only %d of %d events".formatted(events.availablePermits(), count));
    }
  }
}
