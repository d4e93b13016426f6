package dev.keelson.raft.role;

import dev.keelson.raft.Message;
import dev.keelson.raft.Role;
import dev.keelson.raft.quorum.Vote;
import dev.keelson.raft.quorum.VoteResult;

/**
 * Follows the leader of the term, or waits for one (Raft 5.2). A member outside the configuration
 * has this role, too.
 */
final class Follower implements NonLeader {
  private final MemberState member;
  private final RoleTransitions transitions;

  Follower(MemberState member, RoleTransitions transitions) {
    this.member = member;
    this.transitions = transitions;
  }

  @Override
  public Role role() {
    return Role.FOLLOWER;
  }

  @Override
  public void tick() {
    forwarding().tick();
    if (transitions.mayStartElection() && (member.timer.isOver() || decidesAlone())) {
      transitions.startPreVote();
    } else if (member.timer.isOver()) {
      transitions.loseLeader();
    }
  }

  /**
   * The others find out by themselves. Until then they refuse a pre-vote, and so they do for good
   * if the leader works, and only this member cannot reach it.
   */
  @Override
  public void peerGone(long peer) {
    if (peer == transitions.leaderId()) {
      if (transitions.mayStartElection() && isFirstVoterBeside(peer)) {
        transitions.startPreVote();
      }
      member.timer.leaderGone();
    }
  }

  /** Only one asks at once: all hear of it at nearly the same moment, and would split the votes. */
  private boolean isFirstVoterBeside(long leader) {
    return member.membership.current().voters().stream()
        .noneMatch(voter -> voter != leader && voter < member.id());
  }

  /** Whether this is the only voter, which needs no pre-vote. */
  private boolean decidesAlone() {
    return member.membership.quorum().result(id -> id == member.id() ? Vote.YES : Vote.NO)
        == VoteResult.WON;
  }

  @Override
  public RequestForwarding forwarding() {
    return transitions.forwarding();
  }

  /**
   * The leader transfers its leadership to this member. No pre-vote: the other voters grant this
   * election although the leader is alive (dissertation 3.10).
   */
  @Override
  public void timeoutNow(Message.TimeoutNow request) {
    boolean fromLeader = transitions.leaderId() == 0 || transitions.leaderId() == request.from();
    if (fromLeader && transitions.mayStartElection()) {
      transitions.startElection(true);
    } else if (fromLeader && member.stopping) {
      transitions.announceStop(request.from());
    }
  }
}
