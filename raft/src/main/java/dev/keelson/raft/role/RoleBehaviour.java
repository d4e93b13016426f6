package dev.keelson.raft.role;

import dev.keelson.raft.Message;
import dev.keelson.raft.Proposal;
import dev.keelson.raft.Role;
import dev.keelson.raft.membership.MembershipChange;
import java.util.List;

/**
 * What differs by role. Only messages of the present term arrive here. A role overrides what it
 * handles and ignores the rest.
 */
sealed interface RoleBehaviour permits NonLeader, Leader {
  Role role();

  void tick();

  void propose(List<Proposal> proposals);

  void change(MembershipChange change);

  void read(long readId);

  /** More of the log, or the vote, is durable. */
  default void persisted() {}

  /** Another configuration is in force. */
  default void configurationChanged() {}

  /** Another role follows. */
  default void leave() {}

  default void voteResponse(Message.VoteResponse response) {}

  default void appendAccepted(Message.AppendAccepted answer) {}

  default void appendRejected(Message.AppendRejected answer) {}

  default void heartbeatResponse(Message.HeartbeatResponse answer) {}

  default void readIndexRequest(Message.ReadIndexRequest request) {}

  default void forwardProposals(Message.ForwardProposals forwarded) {}

  default void forwardChange(Message.ForwardChange forwarded) {}

  /** Whether this member leads and a transfer of its leadership is under way. */
  default boolean isTransferring() {
    return false;
  }

  default void timeoutNow(Message.TimeoutNow request) {}

  default void transferLeadership(long target) {}

  default void stepDown() {}

  default void preferSuccessors(List<Long> voters) {}

  default void peerConnected(long peer) {}

  default void peerUnreachable(long peer) {}

  default void peerGone(long peer) {}

  default void snapshotShipped(long peer, long snapshotIndex, boolean delivered) {}
}
