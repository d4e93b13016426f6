package dev.keelson.chaos.checkers;

import dev.keelson.chaos.history.Fault;
import dev.keelson.chaos.history.Observation.BrokenOff;
import dev.keelson.chaos.history.Observation.Ended;
import java.util.List;
import java.util.Map;

/**
 * No member ends except by a fault, with the exit code documented for it; and no run ends early.
 */
public final class EndChecker implements Checker {
  private final Map<String, Consequences> explained;

  /**
   * @param explained consequences of each kind of fault
   */
  public EndChecker(Map<String, Consequences> explained) {
    this.explained = Map.copyOf(explained);
  }

  @Override
  public boolean needsLog() {
    return false;
  }

  @Override
  public void check(Ledger ledger, Findings findings) {
    List<Ended> ends = ledger.history().observations(Ended.class);
    for (Ended end : ends) {
      if (ledger.history().faults().stream().noneMatch(fault -> explains(fault, end))) {
        findings.violation(
            "unexplained-exit",
            "member %d exited with code %d, which no injected fault explains"
                .formatted(end.member(), end.exitCode()),
            end);
      }
    }
    for (BrokenOff broken : ledger.history().observations(BrokenOff.class)) {
      findings.violation("broken-off", "the run was aborted", broken);
    }
    findings.checked("member exits", ends.size());
  }

  private boolean explains(Fault fault, Ended end) {
    return fault.holds(end.nanos(), end.nanos())
        && fault.harms(end.member())
        && Consequences.of(fault, explained).exitCodes().contains(end.exitCode());
  }
}
