package dev.keelson.server.replication.replica;

import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Proposal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Proposals that wait for a leader or for a connection to it, and those that were forwarded and may
 * have to be sent to the next leader (ADR 8). Owned by the replica thread.
 */
final class HeldProposals {
  private final PendingProposals pending;
  private final long patienceNanos;
  private final long unreachablePatienceNanos;
  private final ArrayDeque<Proposal> unsent = new ArrayDeque<>();
  private final Map<Long, Forwarded> forwarded = new LinkedHashMap<>();
  private final ArrayDeque<Refused> refused = new ArrayDeque<>();

  /** Of those that could not be sent: when their clients hear of it, if there is a leader. */
  private final Map<Long, Long> unreachableUntil = new HashMap<>();

  private static final class Forwarded {
    final Proposal proposal;
    final long term;
    boolean mayBeInSnapshot;
    boolean wasRefused;

    Forwarded(Proposal proposal, long term) {
      this.proposal = proposal;
      this.term = term;
    }
  }

  private record Refused(long id, long term, long giveUpNanos) {}

  /**
   * Nothing is held yet.
   *
   * @param patienceNanos how long a refused proposal waits for another leader
   * @param unreachablePatienceNanos how long one waits for a connection to the present leader
   */
  HeldProposals(PendingProposals pending, long patienceNanos, long unreachablePatienceNanos) {
    this.pending = pending;
    this.patienceNanos = patienceNanos;
    this.unreachablePatienceNanos = unreachablePatienceNanos;
  }

  boolean isEmpty() {
    return unsent.isEmpty();
  }

  /** Holds a proposal of which no copy can be committed. */
  void hold(Proposal proposal) {
    pending.takenBack(proposal.id());
    forwarded.remove(proposal.id());
    unsent.add(proposal);
  }

  /** These go to the leader of the term, elsewhere. */
  void forwarded(List<Proposal> proposals, long term) {
    for (var proposal : proposals) {
      pending.forwarded(proposal.id(), term);
      forwarded.put(proposal.id(), new Forwarded(proposal, term));
    }
  }

  /**
   * The leader refused this one because it transfers its leadership. That alone does not allow a
   * resend, since the refusal may be for an earlier attempt.
   *
   * @return false if it does not wait for the next leader, and must fail
   */
  boolean awaitNextLeader(long id, long nowNanos) {
    var known = forwarded.get(id);
    return known != null && refused.add(new Refused(id, known.term, nowNanos + patienceNanos));
  }

  /** A snapshot replaces entries that this member will never see. */
  void snapshotArrived() {
    forwarded.values().forEach(known -> known.mayBeInSnapshot = true);
  }

  /** A planned transfer loses no command, even if no client waits for it. */
  void markRefused(long id) {
    var known = forwarded.get(id);
    if (known != null) {
      known.wasRefused = true;
    }
  }

  /**
   * An entry of this term is applied. A proposal is appended only in the term in which it was sent,
   * so an older one that has no result by now will never be committed.
   */
  void termApplied(long term) {
    for (var known : List.copyOf(forwarded.values())) {
      if (known.term >= term) {
        continue;
      }
      long id = known.proposal.id();
      if (!known.mayBeInSnapshot && (known.wasRefused || pending.allowsResend(id))) {
        unreachableUntil.remove(id);
        hold(known.proposal);
      } else {
        pending.fail(id, EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL);
      }
    }
  }

  /**
   * This one could not be sent to the leader: the connection is broken, as after a pause of this
   * process. It may be offered again and again, since it never left.
   *
   * @return false if it is not held, and its client must be told
   */
  boolean holdUnsent(long id, long nowNanos) {
    var known = forwarded.get(id);
    if (known == null || !pending.isAwaited(id)) {
      return false;
    }
    hold(known.proposal);
    unreachableUntil.putIfAbsent(id, nowNanos + unreachablePatienceNanos);
    return true;
  }

  /** Removes the held proposals, and returns those for which a client still waits. */
  List<Proposal> take() {
    var taken = new ArrayList<Proposal>(unsent);
    unsent.clear();
    taken.removeIf(proposal -> !pending.isAwaited(proposal.id()));
    return taken;
  }

  /**
   * Forgets what was answered. Gives up what no other leader came for: its leader went on; and what
   * cannot be sent to a leader that is there: perhaps another member can.
   */
  void tick(long nowNanos, long term, boolean hasLeader) {
    if (isEmpty() && forwarded.isEmpty() && refused.isEmpty() && unreachableUntil.isEmpty()) {
      return;
    }
    if (hasLeader && !unreachableUntil.isEmpty()) {
      for (var proposal : unsent) {
        if (unreachableUntil.getOrDefault(proposal.id(), nowNanos + 1) - nowNanos <= 0) {
          pending.fail(proposal.id(), EtcdError.TIMEOUT_DUE_TO_CONNECTION_LOST);
        }
      }
    }
    unreachableUntil.keySet().removeIf(id -> !pending.isAwaited(id));
    unsent.removeIf(proposal -> !pending.isAwaited(proposal.id()));
    forwarded.keySet().removeIf(id -> !pending.isAwaited(id));
    while (!refused.isEmpty() && refused.getFirst().giveUpNanos - nowNanos <= 0) {
      var oldest = refused.removeFirst();
      if (oldest.term == term) {
        pending.fail(oldest.id, EtcdError.LEADER_CHANGED);
      }
    }
  }
}
