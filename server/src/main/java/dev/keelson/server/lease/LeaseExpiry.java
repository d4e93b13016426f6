package dev.keelson.server.lease;

import dev.keelson.api.command.Command;
import dev.keelson.api.command.LeaseCheckpoints;
import dev.keelson.api.command.LeaseRevocation;
import dev.keelson.lease.Decisions;
import dev.keelson.lease.Lessor;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.state.apply.ApplyResult;
import java.util.HashSet;
import java.util.Set;

/**
 * Proposes the revocations and checkpoints that the lessor decides. The pace leaves capacity for
 * clients' writes, however many leases expire at once (L5). Confined to the lease thread.
 */
final class LeaseExpiry {
  private static final int MAX_UNDER_WAY = 16;
  private static final int MAX_IN_WINDOW = 500;
  private static final long WINDOW_NANOS = 500_000_000;
  private static final long RETRY_NANOS = 500_000_000;

  private final Lessor lessor;
  private final LeasePrimary primary;
  private final LeaseContext context;

  /** The leases whose last revocation has failed to read the store. */
  private final Set<Long> unreadable = new HashSet<>();

  private int underWay;
  private int inWindow;
  private long windowEndNanos;

  LeaseExpiry(Lessor lessor, LeasePrimary primary, LeaseContext context) {
    this.lessor = lessor;
    this.primary = primary;
    this.context = context;
  }

  /** Proposes what is due now. */
  void proposeDue() {
    long now = context.now();
    if (lessor.nextDueNanos() > now || !primary.isPrimary()) {
      return;
    }
    if (now >= windowEndNanos) {
      windowEndNanos = now + WINDOW_NANOS;
      inWindow = 0;
    }
    var decisions = lessor.decide(now, capacity());
    inWindow += decisions.expiries().size();
    decisions.expiries().forEach(this::propose);
    if (!decisions.checkpoints().isEmpty()) {
      propose(decisions);
    }
  }

  /** When there is next something to propose, as far as the time alone says. */
  long nextNanos() {
    long due = lessor.nextDueNanos();
    if (underWay == MAX_UNDER_WAY) {
      return Long.MAX_VALUE; // the outcome of a proposal wakes the thread
    }
    return inWindow == MAX_IN_WINDOW ? Math.max(due, windowEndNanos) : due;
  }

  private int capacity() {
    return Math.min(MAX_UNDER_WAY - underWay, MAX_IN_WINDOW - inWindow);
  }

  private void propose(Decisions.Expiry expiry) {
    // Each further attempt would cost the only member a flush and a WAL segment.
    if (context.replica().hasCorruptStore() && unreadable.contains(expiry.id())) {
      lessor.reconsider(expiry.id(), context.now() + RETRY_NANOS);
      return;
    }
    unreadable.remove(expiry.id());
    underWay++;
    var decided =
        LeaseRevocation.Expiry.newBuilder().setTerm(primary.term()).setEpoch(expiry.epoch());
    var revocation = LeaseRevocation.newBuilder().setLeaseId(expiry.id()).setExpiry(decided);
    context
        .replica()
        .proposeAsLeader(
            Command.newBuilder().setLeaseRevocation(revocation).build(),
            outcome -> context.owner().execute(() -> ended(expiry.id(), outcome)));
  }

  private void ended(long id, Outcome<ApplyResult> outcome) {
    underWay--;
    if (!lessor.contains(id)) {
      context.counters().expired().increment();
      return;
    }
    if (outcome instanceof Outcome.Success<ApplyResult>(ApplyResult.Rejected unused)) {
      unreadable.add(id);
    }
    // Applied without effect: the lease had changed, decide again at once. Refused: try again
    // later.
    boolean applied =
        outcome instanceof Outcome.Success<ApplyResult>(ApplyResult.LeaseDone(var unused));
    lessor.reconsider(id, context.now() + (applied ? 0 : RETRY_NANOS));
  }

  private void propose(Decisions decisions) {
    var command = LeaseCheckpoints.newBuilder().setTerm(primary.term());
    for (var checkpoint : decisions.checkpoints()) {
      command
          .addCheckpointsBuilder()
          .setLeaseId(checkpoint.id())
          .setEpoch(checkpoint.epoch())
          .setRemainingSeconds(checkpoint.remainingSeconds());
    }
    // A failure needs no handling: the next checkpoint records the lease.
    context
        .replica()
        .proposeAsLeader(Command.newBuilder().setLeaseCheckpoints(command).build(), unused -> {});
  }
}
