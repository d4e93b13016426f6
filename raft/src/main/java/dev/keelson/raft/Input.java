package dev.keelson.raft;

import dev.keelson.raft.membership.MembershipChange;
import java.util.List;

/** Everything that can happen to a Raft node. Nothing else reaches it. */
public sealed interface Input {

  /** One unit of time has passed. */
  record Tick() implements Input {}

  /** A peer's message arrived. It may be late, doubled or out of order. */
  record Receive(Message message) implements Input {}

  /** Commands of this member's clients; all that have gathered, in order. */
  record Propose(List<Proposal> proposals) implements Input {
    public Propose {
      proposals = List.copyOf(proposals);
    }
  }

  /** A client's or operator's change of the members. Refused while another change is under way. */
  record ChangeMembership(MembershipChange change) implements Input {}

  /** Every {@link Effect.Append} up to this sequence is durable. */
  record Persisted(long sequence) implements Input {}

  /** The state machine has applied all entries up to this index. */
  record Applied(long index) implements Input {}

  /**
   * A linearizable read wants to know the index it must wait for.
   *
   * @param readId unique in this run of the node; one id may stand for many client reads
   */
  record ReadRequest(long readId) implements Input {}

  /**
   * An operator, or a graceful shutdown, wants another leader (dissertation 3.10).
   *
   * @param target the voter to lead next; {@link #ANY_VOTER} for the most advanced one, reachable
   *     ones first
   */
  record TransferLeadership(long target) implements Input {
    public static final long ANY_VOTER = 0;
  }

  /**
   * This member cannot lead well, or was paused for so long that another may lead (TM-pause). A
   * leader steps down at once and lets another voter stand; its reads fail.
   */
  record StepDown() implements Input {}

  /**
   * The voters that a leader chooses first whenever it picks its successor. Their replication
   * progress decides among them, and among the others if none of them can take over.
   */
  record PreferSuccessors(List<Long> voters) implements Input {}

  /**
   * This member stops soon. It still votes and appends, but does not become leader again. A leader
   * transfers leadership to a voter that stays, if there is one; {@link RaftStatus#readyToStop}
   * says when that is over.
   */
  record PrepareToStop() implements Input {}

  /** A connection to a peer was opened: what was sent to it before may have been dropped. */
  record PeerConnected(long peer) implements Input {}

  /** The connection to a peer broke: what was in flight to it may be lost. */
  record PeerUnreachable(long peer) implements Input {}

  /**
   * A peer's process has ended, it seems: its connection broke, and its machine refuses another. If
   * it led, an election need not wait for the timeout (TM-gone). Safety does not rest on it.
   */
  record PeerGone(long peer) implements Input {}

  /** The transfer that {@link Effect.ShipSnapshot} asked for has ended. */
  record SnapshotShipped(long peer, long snapshotIndex, boolean delivered) implements Input {}

  /** The snapshot of {@link Effect.InstallSnapshot} is in place and durable, log and state both. */
  record SnapshotInstalled(SnapshotDescriptor snapshot) implements Input {}
}
