package dev.keelson.chaos.checkers;

import dev.keelson.chaos.history.Fault;
import dev.keelson.chaos.history.Item;
import dev.keelson.chaos.history.Operation;
import dev.keelson.chaos.history.Outcome;
import dev.keelson.chaos.history.Request;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * Whether a run could have found anything: enough operations succeeded before, during and after the
 * faults, each fault took effect, the leader changed where it must, and every member was read at
 * the end.
 */
public final class RunChecker implements Checker {
  private static final long ELECTION_NANOS = 3_000_000_000L;

  private final int members;
  private final int least;
  private final Map<String, Consequences> explained;

  /**
   * @param least number of operations that must have succeeded in each part of the run
   * @param explained consequences of each kind of fault
   */
  public RunChecker(int members, int least, Map<String, Consequences> explained) {
    this.members = members;
    this.least = least;
    this.explained = Map.copyOf(explained);
  }

  @Override
  public boolean needsLog() {
    return false;
  }

  @Override
  public void check(Ledger ledger, Findings findings) {
    var began = ledger.history().moment(Item.Moment.FAULTS_STARTED);
    var healed = ledger.history().moment(Item.Moment.HEALED);
    if (began.isEmpty() || healed.isEmpty()) {
      findings.gap("the history lacks the start or the end of the fault phase");
      return;
    }
    long from = began.getAsLong();
    long until = healed.getAsLong();
    enough(ledger, "before the faults", nanos -> nanos < from, findings);
    enough(ledger, "during the faults", nanos -> nanos >= from && nanos < until, findings);
    enough(ledger, "after the faults", nanos -> nanos >= until, findings);
    for (Fault fault : ledger.history().faults()) {
      if (!fault.verified()) {
        findings.gap(
            "%s of %s had no effect: %s".formatted(fault.kind(), fault.target(), fault.detail()));
      }
    }
    var machine = BusyMachine.of(ledger.history());
    ledger.history().faults().stream()
        .filter(fault -> tookOffice(fault, machine))
        .findFirst()
        .filter(_ -> terms(ledger).size() < 2)
        .ifPresent(fault -> findings.gap("the leader never changed despite " + fault.kind()));
    readAtTheEnd(ledger, until, findings);
    findings.checked("faults", ledger.history().faults().size());
  }

  /**
   * Whether another leader must have followed: at once if the leader ended; if it was cut off, only
   * after the time for an election.
   */
  private boolean tookOffice(Fault fault, BusyMachine machine) {
    Consequences known = Consequences.of(fault, explained);
    long held = fault.untilNanos() - fault.fromNanos();
    long free = held - machine.tookNanos(fault.fromNanos(), fault.untilNanos());
    return fault.verified()
        && known.newLeader()
        && (!known.exitCodes().isEmpty() || free > ELECTION_NANOS);
  }

  private void enough(Ledger ledger, String when, LongPredicate within, Findings findings) {
    long succeeded =
        ledger.history().operations().stream()
            .filter(Operation::isOk)
            .filter(operation -> within.test(operation.callNanos()))
            .count();
    findings.checked("operations " + when, succeeded);
    if (succeeded < least) {
      findings.gap("only %d operations succeeded %s".formatted(succeeded, when));
    }
  }

  private static Set<Long> terms(Ledger ledger) {
    Set<Long> terms = new HashSet<>();
    for (Operation operation : ledger.history().operations()) {
      if (operation.outcome() instanceof Outcome.Ok ok && ok.term() > 0) {
        terms.add(ok.term());
      }
    }
    return terms;
  }

  private void readAtTheEnd(Ledger ledger, long healed, Findings findings) {
    Set<Integer> read = new HashSet<>();
    for (Operation operation : ledger.history().operations()) {
      if (operation.request() instanceof Request.Range
          && operation.member() < members
          && RealTime.isLinearizable(operation)
          && operation.callNanos() >= healed) {
        read.add(operation.member());
      }
    }
    if (read.size() < members) {
      findings.gap("only members %s were read at the end".formatted(read));
    }
  }
}
