package dev.keelson.embedded;

import dev.keelson.api.command.Capabilities;
import dev.keelson.api.peer.LeaseAnswers;
import dev.keelson.api.peer.LeaseQuestions;
import dev.keelson.api.peer.PeerQuery;
import dev.keelson.api.peer.Ping;
import dev.keelson.raft.Message;
import dev.keelson.server.health.Report;
import dev.keelson.server.replication.transport.MemberTransport;
import dev.keelson.server.replication.transport.PeerFilter;
import dev.keelson.server.replication.transport.PeerListener;
import dev.keelson.server.replication.transport.TransferListener;
import dev.keelson.storage.snapshot.SnapshotSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The directed links between the members of this JVM. Messages over a cut link are lost; a snapshot
 * already on its way still arrives. Thread-safe.
 */
final class Links implements PeerFilter {
  private final Set<Link> cuts = ConcurrentHashMap.newKeySet();
  private final Map<Long, PeerListener> members = new ConcurrentHashMap<>();
  private final AtomicLong lost = new AtomicLong();

  private record Link(long from, long to) {}

  /** From now on messages from one member no longer reach the other. */
  void cut(long from, long to) {
    if (cuts.add(new Link(from, to))) {
      // As when a connection breaks: messages on their way may be lost and must be sent again.
      listener(from).onDisconnected(to);
    }
  }

  void heal() {
    for (var link : List.copyOf(cuts)) {
      cuts.remove(link);
      listener(link.from).onConnected(link.to);
    }
  }

  /** The number of messages lost by cuts. */
  long lostMessages() {
    return lost.get();
  }

  private PeerListener listener(long member) {
    var listener = members.get(member);
    if (listener == null) {
      throw new IllegalArgumentException("unknown member " + Long.toHexString(member));
    }
    return listener;
  }

  private boolean isCut(long from, long to) {
    return !cuts.isEmpty() && cuts.contains(new Link(from, to));
  }

  private boolean isLost(long from, long to) {
    boolean cut = isCut(from, to);
    if (cut) {
      lost.incrementAndGet();
    }
    return cut;
  }

  @Override
  public PeerListener incoming(long self, PeerListener listener) {
    members.put(self, listener);
    return listener;
  }

  @Override
  public MemberTransport outgoing(long self, MemberTransport transport) {
    return new CuttableTransport(self, transport);
  }

  /**
   * It lends no event loop to the replica: a pause holds workers in their rounds, and then waits
   * for each event loop to stand still by itself.
   */
  private final class CuttableTransport implements MemberTransport {
    private final long self;
    private final MemberTransport transport;

    CuttableTransport(long self, MemberTransport transport) {
      this.self = self;
      this.transport = transport;
    }

    @Override
    public void send(Message message) {
      if (!isLost(self, message.to())) {
        transport.send(message);
      }
    }

    @Override
    public void send(long peer, LeaseQuestions questions) {
      if (!isLost(self, peer)) {
        transport.send(peer, questions);
      }
    }

    @Override
    public void send(long peer, LeaseAnswers answers) {
      if (!isLost(self, peer)) {
        transport.send(peer, answers);
      }
    }

    @Override
    public int spokenBy(long peer) {
      return transport.spokenBy(peer);
    }

    @Override
    public Optional<Capabilities> capabilitiesOf(long peer) {
      return transport.capabilitiesOf(peer);
    }

    @Override
    public boolean acceptsQueries(long peer) {
      return transport.acceptsQueries(peer);
    }

    @Override
    public void sendQuery(long peer, PeerQuery query) {
      if (!isLost(self, peer)) {
        transport.sendQuery(peer, query);
      }
    }

    @Override
    public void flush() {
      transport.flush();
    }

    @Override
    public void shipSnapshot(
        long peer, long term, SnapshotSource source, TransferListener listener) {
      if (isLost(self, peer)) {
        source.close();
        listener.failed("the link is cut");
      } else {
        transport.shipSnapshot(peer, term, source, listener);
      }
    }

    /**
     * Ignores the age of the connection: between members of one JVM it proves nothing, and a test
     * that changes the members need not wait for it.
     */
    @Override
    public boolean isConnected(long peer, Duration atLeast) {
      return !isCut(self, peer) && !isCut(peer, self) && transport.isConnected(peer, Duration.ZERO);
    }

    @Override
    public void reportTime(LongSupplier epochMillis) {
      transport.reportTime(epochMillis);
    }

    @Override
    public OptionalLong epochMillisOf(long peer) {
      return transport.epochMillisOf(peer);
    }

    @Override
    public void membersChanged() {
      transport.membersChanged();
    }

    @Override
    public void report(Ping own) {
      transport.report(own);
    }

    @Override
    public void requestReports() {
      transport.requestReports();
    }

    @Override
    public Optional<Report> reportOf(long peer) {
      return transport.reportOf(peer).filter(unused -> isConnected(peer, Duration.ZERO));
    }

    @Override
    public void suspendReplication(boolean suspended) {
      transport.suspendReplication(suspended);
    }

    @Override
    public void close() {
      transport.close();
    }
  }
}
