package dev.keelson.raft.role;

import dev.keelson.raft.Effect;
import dev.keelson.raft.Effect.ProposalRejection;
import dev.keelson.raft.Effect.ReadFailure;
import dev.keelson.raft.Message;
import dev.keelson.raft.Proposal;
import dev.keelson.raft.membership.MembershipChange;
import java.util.ArrayList;
import java.util.List;

/** Forwards the requests of clients to the leader, on a member that does not lead. */
final class RequestForwarding {
  private final MemberState member;
  private final RoleTransitions transitions;
  private int ticksSinceRequest;

  // The last term that this member led, and the requests it appended then.
  private long termLed;
  private RecentForwards appendedThen = new RecentForwards();

  RequestForwarding(MemberState member, RoleTransitions transitions) {
    this.member = member;
    this.transitions = transitions;
  }

  /** Forwards proposals once. A leader appends them in the current term, or never (ADR 8). */
  void propose(List<Proposal> proposals) {
    var forwarded = new ArrayList<Proposal>(proposals.size());
    var refused = new ArrayList<Long>();
    for (var proposal : proposals) {
      if (proposal.forwardable()) {
        forwarded.add(proposal);
      } else {
        refused.add(proposal.id());
      }
    }
    reject(refused, ProposalRejection.NOT_LEADER);
    long leader = transitions.leaderId();
    if (leader == 0) {
      reject(idsOf(forwarded), ProposalRejection.NO_LEADER);
    } else {
      forward(forwarded, leader);
    }
  }

  /** A message holds as much as an append request; one larger proposal goes alone. */
  private void forward(List<Proposal> proposals, long leader) {
    for (int from = 0; from < proposals.size(); ) {
      long bytes = proposals.get(from).payload().length();
      int to = from + 1;
      for (; to < proposals.size(); to++) {
        bytes += proposals.get(to).payload().length();
        if (bytes > member.config.maxAppendBytes()) {
          break;
        }
      }
      member.effects.send(
          new Message.ForwardProposals(
              member.id(), leader, member.term(), proposals.subList(from, to)));
      from = to;
    }
  }

  /** This member steps down, after it appended these requests in the term. */
  void steppedDown(long term, RecentForwards taken) {
    termLed = term;
    appendedThen = taken;
  }

  /**
   * Answers proposals that were forwarded to the leader of an earlier term. If this member led that
   * term and appended no copy of them, no member ever will: they are refused. Members up to 0.2.0
   * resend a proposal only after such a refusal.
   */
  void lateForward(Message.ForwardProposals forwarded) {
    var proposals = forwarded.proposals();
    if (forwarded.term() != termLed
        || proposals.isEmpty()
        || appendedThen.mayContain(forwarded.from(), proposals.getFirst().id())) {
      return;
    }
    member.effects.send(
        new Message.ForwardRejected(
            member.id(),
            forwarded.from(),
            member.term(),
            idsOf(proposals),
            ProposalRejection.TRANSFERRING));
  }

  /** Forwards a change of the members, once. */
  void change(MembershipChange change) {
    long leader = transitions.leaderId();
    if (leader == 0) {
      reject(List.of(change.id()), ProposalRejection.NO_LEADER);
    } else {
      member.effects.send(new Message.ForwardChange(member.id(), leader, member.term(), change));
    }
  }

  void forwardRejected(Message.ForwardRejected answer) {
    reject(answer.proposalIds(), answer.reason());
  }

  static List<Long> idsOf(List<Proposal> proposals) {
    var ids = new ArrayList<Long>(proposals.size());
    for (var proposal : proposals) {
      ids.add(proposal.id());
    }
    return ids;
  }

  private void reject(List<Long> proposalIds, ProposalRejection reason) {
    if (!proposalIds.isEmpty()) {
      member.effects.add(new Effect.RejectProposals(proposalIds, reason));
    }
  }

  void read(long readId) {
    if (!member.reads.add(readId)) {
      member.effects.add(new Effect.FailRead(readId, ReadFailure.OVERLOADED));
      return;
    }
    requestIndex();
  }

  void readIndexResponse(Message.ReadIndexResponse answer) {
    for (long readId : member.reads.answered(answer.readId())) {
      member.effects.add(new Effect.ServeRead(readId, answer.index()));
    }
  }

  /**
   * Asks again for a read index: the request or its answer may have been lost, and repeating it is
   * safe.
   */
  void tick() {
    for (long readId : member.reads.tick()) {
      member.effects.add(new Effect.FailRead(readId, ReadFailure.LEADER_SILENT));
    }
    if (++ticksSinceRequest > member.config.heartbeatTicks()) {
      requestIndex();
    }
  }

  /**
   * Fails the reads that wait for the lost leader. Later reads go to the next one.
   *
   * @param deposed whether there is a later term; otherwise the leader is only silent
   */
  void leaderLost(boolean deposed) {
    var reason = deposed ? ReadFailure.LEADER_CHANGED : ReadFailure.LEADER_SILENT;
    for (long readId : member.reads.takeAll()) {
      member.effects.add(new Effect.FailRead(readId, reason));
    }
  }

  /** Asks the leader, if there is one, for the read index of all reads that wait. */
  void requestIndex() {
    long leader = transitions.leaderId();
    if (leader != 0 && !member.reads.isEmpty()) {
      ticksSinceRequest = 0;
      member.effects.send(
          new Message.ReadIndexRequest(
              member.id(), leader, member.term(), member.reads.requestId()));
    }
  }
}
