package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.LeaseAnswers;
import dev.keelson.api.peer.LeaseQuestions;
import dev.keelson.api.peer.Ping;
import dev.keelson.raft.Message;
import dev.keelson.server.cluster.version.ClusterVersion;
import dev.keelson.server.health.Report;
import dev.keelson.storage.snapshot.SnapshotSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Keeps what is sent. For one thread. */
public final class RecordingTransport implements MemberTransport {
  public final List<Message> sent = new ArrayList<>();

  /** The peers that a snapshot was shipped to, in order. */
  public final List<Long> shippedTo = new ArrayList<>();

  /** How the transfers of these snapshots end is the test's to say. */
  public final List<TransferListener> transfers = new ArrayList<>();

  /** The last responses of peers to pings, and the age that they all have. */
  public final Map<Long, Ping> reports = new HashMap<>();

  public long reportAgeMillis;
  public volatile boolean peersAreSending;
  public Ping reported = Ping.getDefaultInstance();
  public boolean suspended;

  @Override
  public Optional<Report> reportOf(long peer) {
    return Optional.ofNullable(reports.get(peer))
        .map(pong -> new Report(pong, reportAgeMillis, peersAreSending));
  }

  @Override
  public void report(Ping own) {
    reported = own;
  }

  @Override
  public void requestReports() {}

  @Override
  public void suspendReplication(boolean now) {
    suspended = now;
  }

  @Override
  public int spokenBy(long peer) {
    return ClusterVersion.AWAY;
  }

  @Override
  public void send(Message message) {
    sent.add(message);
  }

  @Override
  public void shipSnapshot(long peer, long term, SnapshotSource source, TransferListener listener) {
    shippedTo.add(peer);
    transfers.add(listener);
  }

  @Override
  public boolean isConnected(long peer, Duration atLeast) {
    return true;
  }

  @Override
  public void membersChanged() {}

  @Override
  public void send(long peer, LeaseQuestions questions) {}

  @Override
  public void send(long peer, LeaseAnswers answers) {}

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
