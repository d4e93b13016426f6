package dev.keelson.raft.role;

import dev.keelson.raft.Message;
import dev.keelson.raft.Role;
import dev.keelson.raft.quorum.VoteTally;

/**
 * Asks the voters whether they would elect this member, before a new term disturbs the group
 * (dissertation 9.6).
 */
final class PreCandidate implements NonLeader {
  private final MemberState member;
  private final RoleTransitions transitions;
  private final VoteTally tally = new VoteTally();

  PreCandidate(MemberState member, RoleTransitions transitions) {
    this.member = member;
    this.transitions = transitions;
  }

  @Override
  public Role role() {
    return Role.PRE_CANDIDATE;
  }

  void ask() {
    tally.record(member.id(), true);
    transitions.askVoters(member.term() + 1, true, false);
    decide();
  }

  @Override
  public void tick() {
    forwarding().tick();
    if (member.timer.isOver()) {
      transitions.startPreVote();
    }
  }

  /** The voter may have missed the request, and need not wait for its own election timeout. */
  @Override
  public void peerConnected(long peer) {
    if (member.membership.current().isVoter(peer)) {
      member.effects.send(
          new Message.VoteRequest(
              member.id(), peer, member.term() + 1, true, member.log.last(), false));
    }
  }

  @Override
  public RequestForwarding forwarding() {
    return transitions.forwarding();
  }

  @Override
  public void voteResponse(Message.VoteResponse response) {
    // A grant names the term it is for. A late refusal can at worst cost this attempt.
    if (response.preVote() && (!response.granted() || response.term() == member.term() + 1)) {
      tally.record(response.from(), response.granted());
      decide();
    }
  }

  private void decide() {
    switch (tally.result(member.membership.quorum())) {
      case WON -> transitions.startElection(false);
      case LOST -> transitions.follow(member.term());
      case PENDING -> {}
    }
  }
}
