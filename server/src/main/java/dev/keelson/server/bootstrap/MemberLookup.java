package dev.keelson.server.bootstrap;

import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.restore.ImportPeers;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.cluster.Returning;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.replication.transport.FirstCaller;
import dev.keelson.server.replication.transport.MemberQuery;
import dev.keelson.server.replication.transport.SnapshotFetch;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Asks peers for the members, and the name service for their addresses, before a member without
 * data starts. May block.
 */
@FunctionalInterface
public interface MemberLookup {
  /** For {@link #awaitCaller}: a member of any cluster. */
  long ANY_CLUSTER = FirstCaller.ANY_CLUSTER;

  /** The members as the peer at this URL knows them; empty if it does not answer in time. */
  Optional<MemberTable> ask(String peerUrl, Duration timeout);

  /** The same for a process that wants to be a member again: what the peer answers to that. */
  default Optional<MemberQuery.Answer> ask(String peerUrl, Returning returning, Duration timeout) {
    return ask(peerUrl, timeout)
        .map(members -> new MemberQuery.Answer(0, members, Optional.empty()));
  }

  /** The members at a URL, and whether that peer lacks a leader or has corrupt data. */
  default Optional<MemberQuery.Answer> askHealth(String peerUrl, Duration timeout) {
    return ask(peerUrl, timeout)
        .map(members -> new MemberQuery.Answer(0, members, Optional.empty()));
  }

  /**
   * Responds to probes with this reason until the result is closed. Empty if a start must fail
   * instead of waiting for other members.
   */
  default Optional<AutoCloseable> beginWait(ServerConfig config, NotReadyReason reason)
      throws IOException {
    return Optional.empty();
  }

  /** Receives a snapshot from the peer at this URL. */
  default void fetch(SnapshotFetch fetch, long peer, String peerUrl) throws IOException {
    throw new IOException("no snapshot can be fetched");
  }

  /** Whether a process with this cluster ID and member ID responds at the URL. */
  default boolean isRunning(ServerIdentity member, String peerUrl, Duration timeout) {
    return false;
  }

  /** The addresses of a host, or of an address itself; empty while none is known. */
  default Set<String> addresses(String host) {
    return Set.of();
  }

  /** The cluster that a member is told to enter, with members that its flags do not name. */
  default ServerConfig.InitialCluster discover(ServerConfig config) throws StartException {
    return config.initialCluster();
  }

  /** The way to the other members of a stopped etcd cluster; empty if there is none. */
  default Optional<ImportPeers> importPeers(ServerConfig config) {
    return ImportPeers.none();
  }

  /** Listens for a member of this cluster, and returns the peer URLs that it claims to have. */
  default List<String> awaitCaller(ServerConfig config, long clusterId, Duration timeout)
      throws StartException {
    return List.of();
  }

  /** Waits before the peers are asked again. */
  default void rest(Duration time) {}
}
