package dev.keelson.cli.migrate;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Decides whether a call is repeated after an outage. Used by one thread. */
final class Retries {
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final long REPEAT_WARNING_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Consumer<News> report;
  private final Timing timing;
  private long quietUntilNanos;
  private Optional<Long> deadlineNanos = Optional.empty();

  Retries(Consumer<News> report, Timing timing) {
    this.report = report;
    this.timing = timing;
    this.quietUntilNanos = timing.nanos();
  }

  /** Ends all retries after this time. Until this is called, there is no limit. */
  void limitTo(Duration time) {
    deadlineNanos = Optional.of(timing.nanos() + time.toNanos());
  }

  void removeLimit() {
    deadlineNanos = Optional.empty();
  }

  boolean isOver() {
    return deadlineNanos.filter(deadline -> timing.nanos() - deadline > 0).isPresent();
  }

  /** Pauses if the call may be repeated, and throws the failure otherwise. */
  void after(CallFailedException failure) throws InterruptedException {
    if (!failure.isPassing() || isOver()) {
      throw failure;
    }
    if (timing.nanos() - quietUntilNanos >= 0) {
      quietUntilNanos = timing.nanos() + REPEAT_WARNING_NANOS;
      report.accept(News.warning("request failed, retrying: " + failure.reason()));
    }
    timing.pause(PAUSE);
  }

  /** Work that is safe to repeat. */
  @FunctionalInterface
  interface Work<T> {
    T run() throws InterruptedException, MigrationException;
  }

  <T> T get(Work<T> work) throws InterruptedException, MigrationException {
    while (true) {
      try {
        return work.run();
      } catch (CallFailedException e) {
        after(e);
      }
    }
  }
}
