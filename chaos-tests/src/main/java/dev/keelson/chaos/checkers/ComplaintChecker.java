package dev.keelson.chaos.checkers;

import dev.keelson.chaos.history.Fault;
import dev.keelson.chaos.history.Observation.Complaint;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Every error in a member's log must be explained by a fault. */
public final class ComplaintChecker implements Checker {
  /** Slowness, which a busy machine can cause in a sound member; other checkers judge durations. */
  private static final Pattern SLOW =
      Pattern.compile(
          "makes no progress|do(es)? not answer|nothing is applied any more"
              + "|(WAL disk|apply loop) is stalled");

  private final Map<String, Consequences> explained;

  /**
   * @param explained consequences of each kind of fault
   */
  public ComplaintChecker(Map<String, Consequences> explained) {
    this.explained = Map.copyOf(explained);
  }

  @Override
  public boolean needsLog() {
    return false;
  }

  @Override
  public void check(Ledger ledger, Findings findings) {
    List<Complaint> complaints = ledger.history().observations(Complaint.class);
    for (Complaint one : complaints) {
      if (!SLOW.matcher(one.text()).find()
          && ledger.history().faults().stream().noneMatch(fault -> explains(fault, one))) {
        findings.violation(
            "unexplained-error",
            "member %d logged a problem that no injected fault explains".formatted(one.member()),
            one);
      }
    }
    findings.checked("problems in server logs", complaints.size());
  }

  /**
   * Any error is explained while the member's disk fails: {@link EndChecker} checks the exit code.
   */
  private boolean explains(Fault fault, Complaint complaint) {
    return Consequences.of(fault, explained).failsDisk()
        && fault.harms(complaint.member())
        && fault.holds(complaint.sinceNanos(), complaint.nanos());
  }
}
