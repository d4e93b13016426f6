package dev.keelson.client;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs a check in the background whenever a key may have changed, one check at a time. A check that
 * fails is repeated. Thread-safe.
 */
final class KeyMonitor implements AutoCloseable {
  /** Most locks are released sooner, and then cost no watch. */
  private static final Duration START_DELAY = Duration.ofMillis(200);

  private final Coordination coordination;
  private final Bytes key;
  private final Runnable check;
  private final AtomicInteger signals = new AtomicInteger();
  private volatile boolean closed;

  /** Confined to the loop. */
  private @Nullable KeySignal watch;

  KeyMonitor(Coordination coordination, Bytes key, Runnable check) {
    this.coordination = coordination;
    this.key = key;
    this.check = check;
  }

  void start() {
    coordination.calls().loop().after(START_DELAY, this::watch);
  }

  private void watch() {
    if (!closed && watch == null) {
      watch = coordination.signalOn(WatchSpec.of(KeyRange.single(key)), this::signal);
    }
  }

  /** Stops watching for this time, or until the next {@link #start}. */
  void pause(Duration time) {
    var loop = coordination.calls().loop();
    loop.later(
        () -> {
          if (watch != null) {
            watch.close();
            watch = null;
            loop.after(time, this::watch);
          }
        });
  }

  void signal() {
    if (!closed && signals.getAndIncrement() == 0) {
      coordination.calls().background().execute(this::run);
    }
  }

  private void run() {
    Runnable unlessClosed =
        () -> {
          if (!closed) {
            check.run();
          }
        };
    for (int seen = 1; seen != 0; seen = signals.addAndGet(-seen)) {
      BackgroundWork.repeat(() -> "check " + key, unlessClosed, failure -> true);
    }
  }

  @Override
  public void close() {
    closed = true;
    coordination
        .calls()
        .loop()
        .later(
            () -> {
              if (watch != null) {
                watch.close();
              }
            });
  }
}
