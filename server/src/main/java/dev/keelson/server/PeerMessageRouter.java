package dev.keelson.server;

import dev.keelson.api.peer.LeaseAnswers;
import dev.keelson.api.peer.LeaseQuestions;
import dev.keelson.api.peer.PeerQuery;
import dev.keelson.raft.Message;
import dev.keelson.raft.RaftStatus;
import dev.keelson.server.bootstrap.BootstrapChecks;
import dev.keelson.server.bootstrap.ExclusionHandler;
import dev.keelson.server.bootstrap.rejoin.ReturningMembers;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.cluster.Returning;
import dev.keelson.server.lease.LeaseLoop;
import dev.keelson.server.replication.PeerSurvey;
import dev.keelson.server.replication.replica.ReplicaInbox;
import dev.keelson.server.replication.snapshot.OutgoingSnapshots;
import dev.keelson.server.replication.transport.PeerListener;
import dev.keelson.server.replication.transport.RepairRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Hands messages of peers to the replica or the leases. */
record PeerMessageRouter(
    ReplicaInbox replica,
    LeaseLoop leases,
    ReturningMembers returning,
    BootstrapChecks bootstrap,
    ExclusionHandler departure,
    Supplier<Optional<NotReadyReason>> unhealthy,
    PeerSurvey survey,
    LongSupplier offeredIndex,
    OutgoingSnapshots snapshots)
    implements PeerListener {
  @Override
  public void onMessage(Message message) {
    if (bootstrap.admits(message)) {
      replica.onMessage(message);
    }
  }

  @Override
  public void onLeaseQuestions(long peer, LeaseQuestions questions) {
    leases.onQuestions(peer, questions);
  }

  @Override
  public void onLeaseAnswers(long peer, LeaseAnswers answers) {
    leases.onAnswers(answers);
  }

  @Override
  public void onQuery(long peer, PeerQuery query) {
    survey.onQuery(peer, query);
  }

  @Override
  public void onConnected(long peer) {
    replica.onConnected(peer);
  }

  @Override
  public void onDisconnected(long peer) {
    replica.onDisconnected(peer);
  }

  @Override
  public void onGone(long peer) {
    replica.onGone(peer);
  }

  @Override
  public void onOverflow(long peer) {
    replica.onOverflow(peer);
  }

  @Override
  public Optional<NotReadyReason> onReturning(Returning process) {
    return returning.heard(process);
  }

  @Override
  public Optional<NotReadyReason> health() {
    return replica.status().hasLeader()
        ? unhealthy.get()
        : Optional.of(NotReadyReason.Code.NO_LEADER.with());
  }

  @Override
  public long snapshotIndex() {
    return offeredIndex.getAsLong();
  }

  @Override
  public void onRepairRequest(long peer, RepairRequest request) {
    snapshots.request(peer, request);
  }

  @Override
  public long termLeader() {
    return replica.termLeader();
  }

  @Override
  public boolean mayKnowMore(long peer, long membersVersion) {
    return mayKnowMore(replica.status(), peer, membersVersion);
  }

  /**
   * A member with a leader learns every change from it, and needs no claim, unless its own log
   * already holds such a change. A member without peers may be one that has lost its data.
   */
  static boolean mayKnowMore(RaftStatus status, long peer, long membersVersion) {
    return !status.hasLeader()
        || status.leaderId() == peer
        || Long.compareUnsigned(membersVersion, status.configuration().version()) <= 0
        || (status.configuration().version() == 0 && status.configuration().members().size() == 1);
  }

  @Override
  public void onExpelled(long peer, List<String> peerUrls, boolean replaced, String detail) {
    departure.refused(peer, peerUrls, replaced, detail);
  }
}
