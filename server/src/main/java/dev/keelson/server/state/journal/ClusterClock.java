package dev.keelson.server.state.journal;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The wall clock for the journal: this member's own, unless a majority of the members agrees on
 * another time. Thread-safe.
 */
public final class ClusterClock {
  private static final Logger log = LoggerFactory.getLogger(ClusterClock.class);
  private static final long TOLERANCE_MILLIS = 2_000;
  private static final long REFRESH_MILLIS = 100;

  private final LongSupplier ownMillis;
  private final Supplier<List<OptionalLong>> peerMillis;
  private volatile Comparison last = new Comparison(0, 0, false);

  /**
   * A time in milliseconds since 1970.
   *
   * @param confirmed whether the clocks of a majority agree on it
   */
  public record Reading(long millis, boolean confirmed) {}

  private record Comparison(long atMillis, long offsetMillis, boolean confirmed) {}

  /**
   * Creates the clock of one member.
   *
   * @param peerMillis the current time of each other member; empty if it is disconnected, or runs a
   *     release that does not report its time
   */
  public ClusterClock(LongSupplier ownMillis, Supplier<List<OptionalLong>> peerMillis) {
    this.ownMillis = ownMillis;
    this.peerMillis = peerMillis;
  }

  public Reading now() {
    long own = ownMillis.getAsLong();
    var comparison = last;
    if (Math.abs(own - comparison.atMillis) > REFRESH_MILLIS) {
      var next = compare(own);
      last = next;
      if (next.offsetMillis != 0 && comparison.offsetMillis == 0) {
        log.warn(
            "this member's clock differs from its peers' clocks aheadMs={}; the journal uses their"
                + " time; check time synchronization",
            -next.offsetMillis);
      }
      comparison = next;
    }
    // In a command, 0 means that there is no time.
    return new Reading(Math.max(1, own + comparison.offsetMillis), comparison.confirmed);
  }

  private Comparison compare(long own) {
    var peers = peerMillis.get();
    var times = new ArrayList<>(List.of(own));
    peers.forEach(peer -> peer.ifPresent(times::add));
    for (long candidate : times) {
      long agreeing = times.stream().filter(time -> agree(time, candidate)).count();
      if (2 * agreeing > peers.size() + 1) {
        return new Comparison(own, candidate - own, true);
      }
    }
    // A time that is too early affects one note; one that is too late also delays the next notes.
    Collections.sort(times);
    long median = times.get((times.size() - 1) / 2);
    return new Comparison(own, agree(median, own) ? 0 : median - own, false);
  }

  private static boolean agree(long millis, long otherMillis) {
    return Math.abs(millis - otherMillis) <= TOLERANCE_MILLIS;
  }
}
