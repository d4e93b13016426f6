package dev.keelson.chaos.checkers;

import dev.keelson.chaos.history.Fault;
import dev.keelson.chaos.history.History;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Writes wait no longer than for an election (LV-bound), and no longer than a majority is missing.
 * Delays by a busy machine are added, within bounds.
 */
public final class OutageChecker implements Checker {
  /**
   * Three seconds for the election, and nine until a client repeats a call that the old leader
   * lost.
   */
  private static final long PROMISED_NANOS = Duration.ofSeconds(12).toNanos();

  private final Map<String, Consequences> explained;
  private final Duration patience;

  /**
   * @param explained consequences of each kind of fault
   * @param patience limit that even a busy machine does not extend
   */
  public OutageChecker(Map<String, Consequences> explained, Duration patience) {
    this.explained = Map.copyOf(explained);
    this.patience = patience;
  }

  @Override
  public boolean needsLog() {
    return false;
  }

  @Override
  public void check(Ledger ledger, Findings findings) {
    long[] written = Outages.acknowledged(ledger.history());
    for (int i = 1; i < written.length; i++) {
      if (written[i] - written[i - 1] > PROMISED_NANOS) {
        judge(written[i - 1], written[i], ledger.history(), findings);
      }
    }
    findings.checked("times between writes", Math.max(0, written.length - 1));
  }

  private void judge(long since, long until, History history, Findings findings) {
    List<Fault> held =
        history.faults().stream().filter(fault -> fault.holds(since, until)).toList();
    long begun = mayStopWrites(held) ? Math.min(until, end(held)) : since;
    long took = BusyMachine.of(history).tookNanos(begun, until);
    if (until - begun > Math.min(PROMISED_NANOS + took, patience.toNanos())) {
      findings.violation(
          "outage",
          "no write was acknowledged for %d ms; machine load explains at most %d ms"
              .formatted((until - begun) / 1_000_000, took / 1_000_000),
          List.copyOf(held));
    }
  }

  /** Two faults at once may leave no majority. */
  private boolean mayStopWrites(List<Fault> held) {
    return held.size() > 1
        || held.stream().anyMatch(fault -> Consequences.of(fault, explained).stopsWrites());
  }

  private static long end(List<Fault> held) {
    return held.stream().mapToLong(Fault::untilNanos).max().orElse(Long.MIN_VALUE);
  }
}
