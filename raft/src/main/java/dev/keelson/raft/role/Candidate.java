package dev.keelson.raft.role;

import dev.keelson.raft.Message;
import dev.keelson.raft.Role;
import dev.keelson.raft.quorum.VoteTally;

/** Runs for election in its term (Raft 5.2). */
final class Candidate implements NonLeader {
  private final MemberState member;
  private final RoleTransitions transitions;
  private final boolean transfer;
  private final VoteTally tally = new VoteTally();

  Candidate(MemberState member, RoleTransitions transitions, boolean transfer) {
    this.member = member;
    this.transitions = transitions;
    this.transfer = transfer;
  }

  @Override
  public Role role() {
    return Role.CANDIDATE;
  }

  void ask() {
    transitions.askVoters(member.term(), false, transfer);
  }

  /** The candidate's own vote counts like any other: once it is durable (DU-vote). */
  @Override
  public void persisted() {
    if (member.log.durability().isBallotDurable()) {
      count(member.id(), true);
    }
  }

  @Override
  public void tick() {
    forwarding().tick();
    if (member.timer.isOver()) {
      transitions.startPreVote();
    }
  }

  @Override
  public RequestForwarding forwarding() {
    return transitions.forwarding();
  }

  @Override
  public void voteResponse(Message.VoteResponse response) {
    if (!response.preVote()) {
      count(response.from(), response.granted());
    }
  }

  private void count(long voter, boolean granted) {
    tally.record(voter, granted);
    switch (tally.result(member.membership.quorum())) {
      case WON -> transitions.lead();
      case LOST -> transitions.follow(member.term());
      case PENDING -> {}
    }
  }
}
