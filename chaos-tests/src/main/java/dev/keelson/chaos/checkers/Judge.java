package dev.keelson.chaos.checkers;

import dev.keelson.chaos.history.History;
import java.util.List;

/** Runs checkers on a history. */
public final class Judge {
  private Judge() {}

  public static Verdict judge(History history, List<Checker> checkers) {
    var findings = new Findings();
    Ledger ledger = Ledger.of(history, findings);
    boolean covered = ledger.isCovered();
    if (!covered) {
      findings.gap(
          "the watched history ends before the last acknowledged revision, at "
              + ledger.log().last());
    }
    checkers.stream()
        .filter(checker -> covered || !checker.needsLog())
        .forEach(checker -> checker.check(ledger, findings));
    return findings.verdict();
  }
}
