package dev.keelson.chaos.checkers;

import dev.keelson.chaos.history.Observation.Compared;
import java.util.List;

/**
 * The members' own comparison through the log found equal states: keys, leases, users and members
 * (DV-hash). {@link StateChecker} compares what a client can read of them.
 */
public final class WholeStateChecker implements Checker {
  @Override
  public boolean needsLog() {
    return false;
  }

  @Override
  public void check(Ledger ledger, Findings findings) {
    List<Compared> all = ledger.history().observations(Compared.class);
    for (Compared one : all) {
      if (one.differences() > 0) {
        findings.violation(
            "DV-hash", "member %d reported a state mismatch".formatted(one.member()), one);
      } else if (one.agreedIndex() < one.wantedIndex()) {
        findings.gap(
            "member %d last compared its whole state at %d, expected %d"
                .formatted(one.member(), one.agreedIndex(), one.wantedIndex()));
      }
    }
    findings.checked("whole states compared", all.size());
  }
}
