package dev.keelson.raft.role;

import dev.keelson.raft.LogPosition;
import dev.keelson.raft.Message;

/** Dispatches incoming messages by term (Raft 5.1), then by type. */
final class MessageDispatch {
  private final MemberState member;
  private final RoleTransitions transitions;
  private final VoteRequestHandler voteRequests;
  private final AppendHandler appends;

  MessageDispatch(
      MemberState member, RoleTransitions transitions, SnapshotInstallation installation) {
    this.member = member;
    this.transitions = transitions;
    this.voteRequests = new VoteRequestHandler(member, transitions);
    this.appends = new AppendHandler(member, transitions, installation);
  }

  void receive(Message message) {
    if (message.to() != member.id() || message.from() == member.id()) {
      return;
    }
    if (message instanceof Message.VoteRequest request) {
      voteRequests.answer(request);
      return;
    }
    if (message.term() > member.term() && !isGrantedPreVote(message)) {
      transitions.follow(message.term());
    }
    if (message.term() < member.term()) {
      receiveLate(message);
    } else {
      receiveCurrent(message);
    }
  }

  /**
   * A granted pre-vote carries the term that the candidate would begin, which no member has entered
   * yet.
   */
  private static boolean isGrantedPreVote(Message message) {
    return message instanceof Message.VoteResponse response
        && response.preVote()
        && response.granted();
  }

  private void receiveCurrent(Message message) {
    switch (message) {
      case Message.AppendRequest request -> {
        transitions.recognise(request.from());
        appends.append(request);
      }
      case Message.Heartbeat heartbeat -> {
        transitions.recognise(heartbeat.from());
        appends.heartbeat(heartbeat);
      }
      case Message.SnapshotArrived arrived -> {
        transitions.recognise(arrived.from());
        appends.snapshotArrived(arrived);
      }
      case Message.VoteRequest request -> voteRequests.answer(request);
      case Message.VoteResponse response -> transitions.role().voteResponse(response);
      case Message.AppendAccepted answer -> transitions.role().appendAccepted(answer);
      case Message.AppendRejected answer -> transitions.role().appendRejected(answer);
      case Message.HeartbeatResponse answer -> transitions.role().heartbeatResponse(answer);
      case Message.TimeoutNow request -> transitions.role().timeoutNow(request);
      case Message.ForwardProposals forwarded -> transitions.role().forwardProposals(forwarded);
      case Message.ForwardChange forwarded -> transitions.role().forwardChange(forwarded);
      case Message.ReadIndexRequest request -> transitions.role().readIndexRequest(request);
      case Message.ReadIndexResponse answer -> transitions.forwarding().readIndexResponse(answer);
      case Message.ForwardRejected answer -> transitions.forwarding().forwardRejected(answer);
    }
  }

  /** Messages of an earlier term. */
  private void receiveLate(Message message) {
    switch (message) {
      // The answer makes the old leader step down. Without it a member with a later term could
      // neither follow that leader nor be elected.
      case Message.AppendRequest request ->
          rejectWithTerm(request.from(), request.previous().index());
      case Message.Heartbeat heartbeat -> rejectWithTerm(heartbeat.from(), 0);
      case Message.SnapshotArrived arrived -> {
        rejectWithTerm(arrived.from(), 0);
        // What the snapshot holds is committed whoever leads since, and a transfer may outlast a
        // term (Raft 7). Its sender is not taken for the leader.
        if (transitions.isFollowing()) {
          appends.snapshotArrived(arrived);
        }
      }
      // A voter with an earlier term refuses a pre-vote in its own term.
      case Message.VoteResponse response -> {
        if (response.preVote() && !response.granted()) {
          transitions.role().voteResponse(response);
        }
      }
      // A read index that was found after the read arrived is good under any later leader.
      case Message.ReadIndexRequest request -> transitions.role().readIndexRequest(request);
      case Message.ReadIndexResponse answer -> transitions.forwarding().readIndexResponse(answer);
      case Message.ForwardRejected answer -> transitions.forwarding().forwardRejected(answer);
      case Message.ForwardProposals forwarded -> transitions.forwarding().lateForward(forwarded);
      // No refusal may be sent: the leader it was meant for may have appended a copy of it.
      case Message.ForwardChange unused -> {}
      case Message.VoteRequest unused -> {}
      case Message.AppendAccepted unused -> {}
      case Message.AppendRejected unused -> {}
      case Message.HeartbeatResponse unused -> {}
      case Message.TimeoutNow unused -> {}
    }
  }

  /** Answers a message of an earlier term with this member's own. */
  private void rejectWithTerm(long leader, long rejectedIndex) {
    member.effects.send(
        new Message.AppendRejected(
            member.id(), leader, member.term(), rejectedIndex, LogPosition.ZERO));
  }
}
