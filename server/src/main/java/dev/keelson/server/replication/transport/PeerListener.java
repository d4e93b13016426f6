package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.LeaseAnswers;
import dev.keelson.api.peer.LeaseQuestions;
import dev.keelson.api.peer.PeerQuery;
import dev.keelson.raft.Message;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.cluster.Returning;
import java.util.List;
import java.util.Optional;

/** Takes what peers send. Called on the transport's threads; must not block. */
public interface PeerListener {
  /**
   * A message of a peer; or, on the sender's thread, the proposals that could not even be sent to
   * it, as a {@link Message.ForwardRejected}.
   */
  void onMessage(Message message);

  /** A peer whose clients ask about leases takes this member for the leader. */
  default void onLeaseQuestions(long peer, LeaseQuestions questions) {}

  default void onLeaseAnswers(long peer, LeaseAnswers answers) {}

  /** A peer asks for this member's figures, or responds with its own. */
  default void onQuery(long peer, PeerQuery query) {}

  /** The connection to this peer is open, and its identity was checked. */
  void onConnected(long peer);

  /** The connection broke: what was on its way may be lost. */
  void onDisconnected(long peer);

  /** The connection broke, and the peer's machine refuses another: nobody listens there. */
  default void onGone(long peer) {}

  /** The connection stands, but messages were dropped since too many waited for it. */
  default void onOverflow(long peer) {
    onDisconnected(peer);
  }

  /**
   * A process wants to be a member again.
   *
   * @return what it waits for; empty if another member must tell
   */
  default Optional<NotReadyReason> onReturning(Returning process) {
    return Optional.empty();
  }

  /**
   * Whether to believe a peer that claims a later version of the members than this member has
   * applied, and with it an id or an address that is not on record.
   */
  default boolean mayKnowMore(long peer, long membersVersion) {
    return true;
  }

  /**
   * The peer refuses us permanently, and so will every other.
   *
   * @param peerUrls where the peer is, in case the member table does not list it
   * @param replaced whether it knows us with another data directory; else we were removed
   */
  default void onExpelled(long peer, List<String> peerUrls, boolean replaced, String detail) {}

  /**
   * Whether this member lacks a leader, or else has corrupt data or is not ready; empty if it is
   * healthy.
   */
  default Optional<NotReadyReason> health() {
    return Optional.empty();
  }

  /** This member can send a snapshot of at least this index for a repair; 0 if it cannot. */
  default long snapshotIndex() {
    return 0;
  }

  default void onRepairRequest(long peer, RepairRequest request) {
    request.refuse("this member sends no snapshots");
  }

  /** The leader of this member's term, even if it leads no more; 0 if unknown. */
  default long termLeader() {
    return 0;
  }
}
