package dev.keelson.chaos.checkers;

import dev.keelson.chaos.history.Fault;
import dev.keelson.chaos.history.History;
import dev.keelson.chaos.history.Operation;
import dev.keelson.chaos.history.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Allows a few new terms for each fault, and none before the first. A machine that kept members
 * waiting for the time of an election explains one, too.
 */
public final class ElectionChecker implements Checker {
  private static final long ELECTION_NANOS = 1_000_000_000;

  private final Map<String, Consequences> explained;

  /** Faults that overlap, with the time until the next one. */
  private record Episode(long from, long until, List<Fault> faults) {}

  /**
   * @param explained consequences of each kind of fault
   */
  public ElectionChecker(Map<String, Consequences> explained) {
    this.explained = Map.copyOf(explained);
  }

  @Override
  public boolean needsLog() {
    return false;
  }

  @Override
  public void check(Ledger ledger, Findings findings) {
    NavigableMap<Long, Operation> first = firstOfTerms(ledger.history());
    var machine = BusyMachine.of(ledger.history());
    for (Episode episode : episodes(ledger.history())) {
      var before = first.floorEntry(episode.from());
      var last = first.lowerEntry(episode.until());
      if (last != null) {
        Operation known = before == null ? first.firstEntry().getValue() : before.getValue();
        judge(episode, known, last.getValue(), machine, findings);
      }
    }
  }

  private void judge(
      Episode episode, Operation known, Operation last, BusyMachine machine, Findings findings) {
    long elections = term(last) - term(known);
    long since = Math.max(episode.from(), known.returnNanos());
    long took = machine.tookNanos(since, Math.max(since, last.returnNanos()));
    long allowed =
        took / ELECTION_NANOS
            + episode.faults().stream()
                .mapToLong(fault -> Consequences.of(fault, explained).elections())
                .sum();
    findings.checked("elections", elections);
    if (elections > allowed) {
      findings.violation(
          "elections",
          "%d new terms, but %s and machine load explain only %d"
              .formatted(elections, episode.faults().stream().map(Fault::kind).toList(), allowed),
          known,
          last);
    }
  }

  private static List<Episode> episodes(History history) {
    var episodes = new ArrayList<Episode>();
    var held = new ArrayList<Fault>();
    long from = 0;
    for (Fault fault : history.faults()) {
      if (held.stream().noneMatch(one -> one.holds(fault.fromNanos(), fault.untilNanos()))) {
        episodes.add(new Episode(from, fault.fromNanos(), List.copyOf(held)));
        from = fault.fromNanos();
        held.clear();
      }
      held.add(fault);
    }
    episodes.add(new Episode(from, Long.MAX_VALUE, List.copyOf(held)));
    return episodes;
  }

  /** The first answer of each term, by time. */
  private static NavigableMap<Long, Operation> firstOfTerms(History history) {
    var first = new TreeMap<Long, Operation>();
    long known = 0;
    for (Operation operation : Trouble.byReturn(history.operations())) {
      if (term(operation) > known) {
        known = term(operation);
        first.put(operation.returnNanos(), operation);
      }
    }
    return first;
  }

  private static long term(Operation operation) {
    return operation.outcome() instanceof Outcome.Ok ok ? ok.term() : 0;
  }
}
