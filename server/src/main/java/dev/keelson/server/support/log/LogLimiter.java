package dev.keelson.server.support.log;

import dev.keelson.machine.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.OptionalLong;

/**
 * Lets one line a second of each kind through: a peer or client must not be able to fill the disk
 * with our log, nor to hide one kind of line by another. Thread-safe.
 */
public final class LogLimiter {
  /** Far more than there are; past it the kind that was silent longest is forgotten (MEM-bound). */
  static final int MAX_KINDS = 64;

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final Clock clock;

  /** By kind, the one spoken of last at the end. Guarded by this. */
  private final LinkedHashMap<String, Spoken> kinds = new LinkedHashMap<>(16, 0.75f, true);

  private static final class Spoken {
    final long atNanos;
    long suppressed;

    Spoken(long atNanos) {
      this.atNanos = atNanos;
    }
  }

  public LogLimiter(Clock clock) {
    this.clock = clock;
  }

  /**
   * Asks for one line.
   *
   * @param kind never made of received text
   * @return how many lines of this kind were held back since the last one; empty if this one is
   */
  public OptionalLong admit(String kind) {
    return admit(kind, INTERVAL);
  }

  /** As {@link #admit(String)}, with another time between two lines. */
  public synchronized OptionalLong admit(String kind, Duration interval) {
    long now = clock.nanoTime();
    var last = kinds.get(kind);
    if (last != null && now - last.atNanos < interval.toNanos()) {
      last.suppressed++;
      return OptionalLong.empty();
    }
    kinds.put(kind, new Spoken(now));
    if (kinds.size() > MAX_KINDS) {
      kinds.pollFirstEntry();
    }
    return OptionalLong.of(last == null ? 0 : last.suppressed);
  }
}
