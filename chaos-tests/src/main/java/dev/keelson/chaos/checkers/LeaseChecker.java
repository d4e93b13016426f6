package dev.keelson.chaos.checkers;

import java.time.Duration;
import java.util.Map;

/** The rules of leases (LE-min to LE-keys): each lease by itself, and its keys in the log. */
public final class LeaseChecker implements Checker {
  /**
   * Tolerances for clocks and elections.
   *
   * @param drift relative error of a monotonic clock
   * @param slack time until an expiry is seen
   * @param election duration of a change of leaders
   */
  public record Bounds(double drift, Duration slack, Duration election) {
    public static final Bounds PROMISED =
        new Bounds(0.01, Duration.ofSeconds(2), Duration.ofSeconds(1));
  }

  private final Bounds bounds;

  public LeaseChecker(Bounds bounds) {
    this.bounds = bounds;
  }

  public LeaseChecker() {
    this(Bounds.PROMISED);
  }

  @Override
  public void check(Ledger ledger, Findings findings) {
    Map<Long, LeaseLife> lives = LeaseLife.of(ledger);
    var ends = LeaseEnds.of(ledger, findings);
    var trouble = Trouble.of(ledger.history(), bounds);
    for (LeaseLife life : lives.values()) {
      life.judge(ends, trouble, bounds, findings);
    }
    findings.checked("leases", lives.size());
  }
}
