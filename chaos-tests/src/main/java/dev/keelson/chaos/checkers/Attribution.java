package dev.keelson.chaos.checkers;

import dev.keelson.chaos.history.Change;
import dev.keelson.chaos.history.KeyVersion;
import dev.keelson.chaos.history.Operation;
import dev.keelson.chaos.history.Outcome;
import dev.keelson.chaos.history.Request;
import dev.keelson.raft.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the operation behind each revision: the one whose answer names it, else one without an
 * answer, else the end of a lease. A revision that none of them explains is a violation.
 */
final class Attribution {
  private final Ledger ledger;
  private final Findings findings;
  private final Map<Long, Operation> owners = new HashMap<>();
  private final Map<Long, List<Operation>> suspects = new HashMap<>();
  private final Map<Writes.Written, List<Operation>> putters = new HashMap<>();
  private final Map<Bytes, List<Operation>> lockers = new HashMap<>();
  private final Map<Writes.Written, Operation> refused = new HashMap<>();
  private final List<Operation> deleters = new ArrayList<>();
  private final Set<Long> leaseEnds = new HashSet<>();

  private Attribution(Ledger ledger, Findings findings) {
    this.ledger = ledger;
    this.findings = findings;
  }

  static Attribution of(Ledger ledger, Findings findings) {
    var attribution = new Attribution(ledger, findings);
    ledger.history().operations().forEach(attribution::sort);
    attribution.attributeTheRest();
    attribution.matchEachToOne();
    return attribution;
  }

  /** The earliest operation that can have made the revision; empty if none is known. */
  Optional<Operation> earliestCause(long revision) {
    Operation owner = owners.get(revision);
    if (owner != null) {
      return Optional.of(owner);
    }
    return suspects.getOrDefault(revision, List.of()).stream()
        .min((a, b) -> Long.compare(a.callNanos(), b.callNanos()));
  }

  /** Whether only the end of a lease explains the revision. */
  boolean isEndOfALease(long revision) {
    return leaseEnds.contains(revision);
  }

  private void sort(Operation operation) {
    Optional<Long> made = Writes.revisionMade(operation);
    if (made.isPresent()) {
      Operation other = owners.putIfAbsent(made.get(), operation);
      if (other != null) {
        findings.violation(
            "revision-twice",
            "revision %d was acknowledged to two writes".formatted(made.get()),
            other,
            operation);
      }
      return;
    }
    if (operation.outcome() instanceof Outcome.Definite) {
      Writes.forEachPut(operation.request(), put -> refused.put(put, operation));
      return;
    }
    boolean byAnswer =
        operation.isOk()
            && !(operation.request() instanceof Request.Lock)
            && !(operation.request() instanceof Request.Unlock);
    if (!byAnswer) {
      Writes.forEachPut(
          operation.request(),
          put -> putters.computeIfAbsent(put, _ -> new ArrayList<>()).add(operation));
      if (operation.request() instanceof Request.Lock lock) {
        lockers.computeIfAbsent(Writes.lockKey(lock), _ -> new ArrayList<>()).add(operation);
      }
      boolean waitedInVain =
          operation.request() instanceof Request.Lock && operation.isIndefinite();
      if (waitedInVain || Writes.deletesAnything(operation.request())) {
        deleters.add(operation);
      }
    }
  }

  private void attributeTheRest() {
    OracleLog log = ledger.log();
    for (long revision = 2; revision <= log.last(); revision++) {
      if (owners.containsKey(revision) || !log.knows(revision)) {
        continue;
      }
      List<Change> changes = log.at(revision);
      if (changes.stream().allMatch(ControllerChecker::isOfAService)) {
        continue; // their calls are not recorded; ControllerChecker checks their changes
      }
      List<Operation> candidates = candidates(revision, changes);
      if (endOfALease(revision, changes)) {
        // An operation that could also have made it need not have: that proves nothing.
        if (candidates.isEmpty()) {
          leaseEnds.add(revision);
        }
      } else if (candidates.isEmpty()) {
        Change first = changes.getFirst();
        var put = new Writes.Written(first.version().key(), first.version().value());
        Operation refusal = first.isPut() ? refused.get(put) : null;
        if (refusal == null) {
          findings.violation("phantom", "no request explains " + changes, List.of());
        } else {
          findings.violation("definite-applied", "a rejected request produced " + changes, refusal);
        }
      } else {
        suspects.put(revision, candidates);
      }
    }
  }

  private List<Operation> candidates(long revision, List<Change> changes) {
    Change first = changes.getFirst();
    Bytes key = first.version().key();
    Stream<Operation> able =
        first.isPut()
            ? Stream.concat(
                putters
                    .getOrDefault(
                        new Writes.Written(key, first.version().value()), List.<Operation>of())
                    .stream(),
                lockers.getOrDefault(key, List.<Operation>of()).stream())
            : deleters.stream().filter(operation -> Writes.mayDelete(operation.request(), key));
    return able.filter(operation -> makes(operation, revision, changes)).toList();
  }

  private boolean makes(Operation operation, long revision, List<Change> changes) {
    return switch (operation.request()) {
      case Request.Kv kv ->
          Evaluation.of(kv, ledger.states(), revision - 1).changes().equals(changes);
      // Changes one key: the lock's own.
      case Request.Lock _, Request.Unlock _ -> changes.size() == 1;
      case Request.Keyless _ -> false;
    };
  }

  /**
   * Whether all changes delete keys of one lease. {@link LeaseEnds} checks that none is missing.
   */
  private boolean endOfALease(long revision, List<Change> changes) {
    Set<Long> leases = new HashSet<>();
    for (Change change : changes) {
      if (change.isPut()) {
        return false;
      }
      leases.add(
          ledger
              .states()
              .at(change.version().key(), revision - 1)
              .map(KeyVersion::lease)
              .orElse(0L));
    }
    return leases.size() == 1 && !leases.contains(0L);
  }

  /** An operation without an answer takes effect once at most: each such revision needs its own. */
  private void matchEachToOne() {
    Map<Operation, Long> taken = new HashMap<>();
    for (Map.Entry<Long, List<Operation>> entry : suspects.entrySet()) {
      boolean isLock =
          entry.getValue().stream()
              .anyMatch(operation -> !(operation.request() instanceof Request.Kv));
      // A lock call puts its key and may delete it again: it can explain two revisions.
      if (!isLock && !assign(entry.getKey(), taken, new HashSet<>())) {
        findings.violation(
            "indefinite-twice",
            "revision %d can only result from a request that was applied twice"
                .formatted(entry.getKey()),
            List.copyOf(entry.getValue()));
      }
    }
  }

  private boolean assign(long revision, Map<Operation, Long> taken, Set<Operation> tried) {
    for (Operation operation : suspects.getOrDefault(revision, List.of())) {
      if (tried.add(operation)) {
        Long other = taken.get(operation);
        if (other == null || assign(other, taken, tried)) {
          taken.put(operation, revision);
          return true;
        }
      }
    }
    return false;
  }
}
