package dev.keelson.raft;

import dev.keelson.raft.membership.MembershipChange;
import java.util.List;

/** The messages between members. Each carries its sender, its addressee and a term. */
public sealed interface Message {
  long from();

  long to();

  long term();

  /**
   * Raft's RequestVote, and its pre-vote (dissertation 9.6).
   *
   * @param term the term of the election; of a pre-vote, the term that the candidate would begin
   * @param last the end of the candidate's log
   * @param transfer whether the leader itself asked for this election: voters then grant it
   *     although their leader is alive
   */
  record VoteRequest(
      long from, long to, long term, boolean preVote, LogPosition last, boolean transfer)
      implements Message {}

  /**
   * The answer to a vote request.
   *
   * @param term of a granted pre-vote, the term asked for; otherwise the voter's own, so that a
   *     refusal carries a later term to the candidate
   */
  record VoteResponse(long from, long to, long term, boolean preVote, boolean granted)
      implements Message {}

  /** Raft's AppendEntries with entries, or empty to probe. */
  record AppendRequest(
      long from, long to, long term, LogPosition previous, List<Entry> entries, long commit)
      implements Message {
    public AppendRequest {
      entries = List.copyOf(entries);
    }
  }

  /**
   * All entries up to the match index are durable at the sender and equal to the leader's.
   *
   * @param commitMayWait no client of the sender waits for these entries, so the notice of their
   *     commit may be delayed. The core neither sets nor reads it
   */
  record AppendAccepted(long from, long to, long term, long matchIndex, boolean commitMayWait)
      implements Message {
    /** From a member that wants to learn of the commit at once. */
    public AppendAccepted(long from, long to, long term, long matchIndex) {
      this(from, to, term, matchIndex, false);
    }
  }

  /**
   * The entry before the request's first is not there.
   *
   * @param rejectedIndex the previous index of the request this answers
   * @param hint the last position in the sender's log at which it may agree with the leader
   */
  record AppendRejected(long from, long to, long term, long rejectedIndex, LogPosition hint)
      implements Message {}

  /**
   * Keeps followers from starting elections, and confirms leadership for reads (dissertation 6.4).
   *
   * @param commit never beyond what the addressee is known to hold
   * @param readRound the latest read round of this leader's term; 0 if none was begun
   */
  record Heartbeat(long from, long to, long term, long commit, long readRound) implements Message {}

  /**
   * Answers a heartbeat; echoes its read round.
   *
   * @param stopping whether the sender stops soon, so that leadership must not be transferred to
   *     it. A member that begins to stop, or is asked to lead while it stops, sends this unasked,
   *     with round 0.
   */
  record HeartbeatResponse(long from, long to, long term, long readRound, boolean stopping)
      implements Message {
    /** From a member that does not stop. */
    public HeartbeatResponse(long from, long to, long term, long readRound) {
      this(from, to, term, readRound, false);
    }
  }

  /** A follower asks the leader for a read index. */
  record ReadIndexRequest(long from, long to, long term, long readId) implements Message {}

  /** The leader's answer, after a quorum confirmed it. */
  record ReadIndexResponse(long from, long to, long term, long readId, long index)
      implements Message {}

  /** A follower forwards its clients' proposals to the leader. */
  record ForwardProposals(long from, long to, long term, List<Proposal> proposals)
      implements Message {
    public ForwardProposals {
      proposals = List.copyOf(proposals);
    }
  }

  /** A follower forwards a change of the members to the leader. */
  record ForwardChange(long from, long to, long term, MembershipChange change) implements Message {}

  /** The leader appended none of the forwarded proposals that are named here. */
  record ForwardRejected(
      long from, long to, long term, List<Long> proposalIds, Effect.ProposalRejection reason)
      implements Message {
    public ForwardRejected {
      proposalIds = List.copyOf(proposalIds);
    }
  }

  /**
   * A snapshot of the leader has arrived, whole and verified. The transport delivers it in place of
   * the stream of files.
   */
  record SnapshotArrived(long from, long to, long term, SnapshotDescriptor snapshot)
      implements Message {}

  /** Start an election at once (dissertation 3.10). */
  record TimeoutNow(long from, long to, long term) implements Message {}
}
