package dev.keelson.server.replication.transport;

import dev.keelson.api.command.Capabilities;
import dev.keelson.api.peer.PeerQuery;
import dev.keelson.machine.work.Worker;
import dev.keelson.machine.work.Workers;
import dev.keelson.server.cluster.version.ClusterVersion;
import dev.keelson.storage.snapshot.SnapshotSource;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** All ways to the other members. Thread-safe; no method blocks. */
public interface MemberTransport extends PeerTransport, LeaseMessages {
  /**
   * Ships a snapshot, once to a peer at a time.
   *
   * @param term the leader's, for the message that it has arrived
   * @param source closed when the transfer has ended
   */
  void shipSnapshot(long peer, long term, SnapshotSource source, TransferListener listener);

  /**
   * The newest version that the peer supports; {@link ClusterVersion#AWAY} without a connection.
   */
  int spokenBy(long peer);

  /** What the peer announced in its handshake; empty without a connection. */
  default Optional<Capabilities> capabilitiesOf(long peer) {
    return Optional.empty();
  }

  /** Whether the peer is connected, and its release understands {@link PeerQuery}. */
  default boolean acceptsQueries(long peer) {
    return false;
  }

  /** Sends a query or a response at once, or drops it unless the peer accepts queries. */
  default void sendQuery(long peer, PeerQuery query) {}

  /** The table of members is another one: its addresses count from now on. */
  void membersChanged();

  /** Sets the wall clock that this member reports to its peers. */
  default void reportTime(LongSupplier epochMillis) {}

  /** The peer's wall clock now; empty without a connection, or if the peer does not report it. */
  default OptionalLong epochMillisOf(long peer) {
    return OptionalLong.empty();
  }

  /**
   * A worker for who takes the messages of peers and answers them: as near to the sockets as can
   * be.
   */
  default Worker worker(String name, Workers workers) {
    return workers.worker(name);
  }
}
