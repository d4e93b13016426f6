package dev.keelson.server;

import dev.keelson.api.peer.LeaseAnswers;
import dev.keelson.api.peer.LeaseQuestions;
import dev.keelson.raft.Message;
import dev.keelson.server.cluster.Returning;
import dev.keelson.server.lease.LeaseLoop;
import dev.keelson.server.rejoin.ReturningMembers;
import dev.keelson.server.replica.ReplicaInbox;
import dev.keelson.server.transport.PeerListener;
import java.util.function.Consumer;

/** Hands messages of peers to the replica or the leases. */
record PeerMessageRouter(
    ReplicaInbox replica,
    LeaseLoop leases,
    ReturningMembers returning,
    BootstrapChecks bootstrap,
    Consumer<MemberStop> expelled)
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
  public String onReturning(Returning process) {
    return returning.heard(process);
  }

  @Override
  public void onExpelled(long peer, boolean replaced, String detail) {
    expelled.accept(replaced ? new MemberStop.Replaced(detail, false) : new MemberStop.Removed());
  }
}
