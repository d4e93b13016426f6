package dev.keelson.server.bootstrap;

import dev.keelson.machine.time.Clock;
import dev.keelson.server.health.StorageError;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A failed read, until a verification refutes or confirms it. Any thread reports, and the repair's
 * worker does the rest.
 */
final class Suspicion {
  /** A read error is no evidence of corruption before it has lasted this long. */
  static final Duration LASTING = Duration.ofMinutes(2);

  private final Clock clock;
  private final AtomicReference<@Nullable Throwable> cause = new AtomicReference<>();
  private OptionalLong unreadableSince = OptionalLong.empty();

  enum Verdict {
    INTACT,
    UNREADABLE,
    CORRUPT
  }

  Suspicion(Clock clock) {
    this.clock = clock;
  }

  /** Returns whether this is news. The first cause is kept. */
  boolean report(Throwable failure) {
    return cause.compareAndSet(null, failure);
  }

  Optional<Throwable> cause() {
    return Optional.ofNullable(cause.get());
  }

  /**
   * Interprets a verification.
   *
   * @param failure empty if it has passed
   */
  Verdict after(Optional<Throwable> failure) {
    if (failure.isEmpty()) {
      unreadableSince = OptionalLong.empty();
      return Verdict.INTACT;
    }
    if (StorageError.of(failure.get()) == StorageError.CORRUPT) {
      return Verdict.CORRUPT;
    }
    long now = clock.nanoTime();
    unreadableSince = OptionalLong.of(unreadableSince.orElse(now));
    return now - unreadableSince.getAsLong() < LASTING.toNanos()
        ? Verdict.UNREADABLE
        : Verdict.CORRUPT;
  }

  void clear() {
    unreadableSince = OptionalLong.empty();
    cause.set(null);
  }
}
