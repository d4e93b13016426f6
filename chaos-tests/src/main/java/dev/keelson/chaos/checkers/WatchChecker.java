package dev.keelson.chaos.checkers;

import dev.keelson.chaos.history.Item;
import dev.keelson.chaos.history.Operation;
import dev.keelson.chaos.history.Request;
import dev.keelson.chaos.history.Response;
import dev.keelson.chaos.history.WatchMessage;
import dev.keelson.chaos.history.WatchStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The rules of watches (WA-order to WA-fair): each watcher against the log, which comes from the
 * full watches.
 */
public final class WatchChecker implements Checker {
  /** The promise is 10 s (WA-fresh). */
  public static final Duration FRESH_WITHIN = Duration.ofSeconds(10);

  private final Duration freshWithin;

  public WatchChecker() {
    this(FRESH_WITHIN);
  }

  /**
   * @param freshWithin after the last fault, every watcher must have all events by then; longer
   *     than the promise on a busy machine
   */
  public WatchChecker(Duration freshWithin) {
    this.freshWithin = freshWithin;
  }

  @Override
  public void check(Ledger ledger, Findings findings) {
    List<Operation> compactions = Floors.compactions(ledger);
    Map<Long, Long> reached = new HashMap<>();
    long events = 0;
    for (WatchStream stream : ledger.history().watches()) {
      var walk = new WatchWalk(ledger, stream, compactions, findings);
      reached.put(stream.id(), walk.check());
      events += stream.messages().stream().mapToLong(message -> message.changes().size()).sum();
    }
    Map<Long, Long> compacted = compacted(ledger);
    for (WatchStream stream : ledger.history().watches()) {
      resumesWhereItStopped(stream, reached, compacted, findings);
    }
    fresh(ledger, findings);
    findings.checked("watchers", ledger.history().watches().size());
    findings.checked("events", events);
  }

  /** By canceled stream, the compaction revision in its cancellation. */
  private static Map<Long, Long> compacted(Ledger ledger) {
    Map<Long, Long> compacted = new HashMap<>();
    for (WatchStream stream : ledger.history().watches()) {
      for (WatchMessage message : stream.messages()) {
        if (message.kind() == WatchMessage.Kind.CANCELED) {
          compacted.put(stream.id(), message.compactRevision());
        }
      }
    }
    return compacted;
  }

  /**
   * The client's part of WA-resume: it resumes after its last revision. {@link WatchWalk} checks
   * the member's part.
   */
  private static void resumesWhereItStopped(
      WatchStream stream, Map<Long, Long> reached, Map<Long, Long> compacted, Findings findings) {
    long before = stream.opened().resumes();
    long seen = reached.getOrDefault(before, 0L);
    // WA-compact: events that were compacted are rightly missing.
    seen = Math.max(seen, compacted.getOrDefault(before, 0L) - 1);
    if (before != 0 && seen > 0 && stream.spec().startRevision() > seen + 1) {
      findings.gap(
          "watcher %d resumes at %d, but watcher %d stopped at %d"
              .formatted(stream.id(), stream.spec().startRevision(), before, seen));
    }
  }

  private void fresh(Ledger ledger, Findings findings) {
    var healed = ledger.history().moment(Item.Moment.HEALED);
    var ended = ledger.history().moment(Item.Moment.WORK_ENDED);
    if (healed.isEmpty() || ended.isEmpty()) {
      return;
    }
    long deadline = healed.getAsLong() + freshWithin.toNanos();
    // A run that ended before the deadline is not judged: events might still have come.
    boolean judged = ended.getAsLong() >= deadline;
    long limit = Math.min(deadline, ended.getAsLong());
    long known =
        ledger.history().operations().stream()
            .filter(operation -> operation.request() instanceof Request.Kv)
            .filter(operation -> operation.returnNanos() <= healed.getAsLong())
            .mapToLong(operation -> operation.response().map(Response::revision).orElse(0L))
            .max()
            .orElse(0);
    for (WatchStream stream : ledger.history().watches()) {
      if (stream.opened().nanos() <= healed.getAsLong() && stream.closedNanos() > limit) {
        freshBy(ledger, stream, known, limit, judged, findings);
      }
    }
  }

  private static void freshBy(
      Ledger ledger,
      WatchStream stream,
      long known,
      long limit,
      boolean judged,
      Findings findings) {
    long told =
        stream.messages().stream()
            .filter(message -> message.nanos() <= limit)
            .mapToLong(WatchWalk::tells)
            .max()
            .orElse(0);
    // Only events in the watcher's range are expected.
    long first = Math.max(told + 1, stream.spec().startRevision());
    for (long revision = first; revision <= known; revision++) {
      if (ledger.log().at(revision).stream().anyMatch(stream.spec()::wants)) {
        String missing =
            "watcher %d of member %d did not receive revision %d in time"
                .formatted(stream.id(), stream.member(), revision);
        if (judged) {
          findings.violation("WA-fresh", missing, stream.opened());
        } else {
          findings.gap(missing + ", but the run ended too soon to check this");
        }
        return;
      }
    }
  }
}
