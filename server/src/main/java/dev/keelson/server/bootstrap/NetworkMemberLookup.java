package dev.keelson.server.bootstrap;

import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.discovery.SrvRecords;
import dev.keelson.server.bootstrap.restore.ImportPeers;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.cluster.Returning;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.replication.transport.FirstCaller;
import dev.keelson.server.replication.transport.MemberQuery;
import dev.keelson.server.replication.transport.SnapshotFetch;
import dev.keelson.tls.TlsContexts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Peers asked over the network, in real time.
 *
 * @param records where members are found by their domain
 */
public record NetworkMemberLookup(MemberQuery query, SrvRecords records, boolean waitsForRepair)
    implements MemberLookup {
  private static final Logger log = LoggerFactory.getLogger(NetworkMemberLookup.class);

  public NetworkMemberLookup(Optional<TlsContexts> tls) {
    this(new MemberQuery(tls), SrvRecords.OF_MACHINE, false);
  }

  Optional<TlsContexts> tls() {
    return query.tls();
  }

  @Override
  public Optional<MemberQuery.Answer> askHealth(String peerUrl, Duration timeout) {
    return query.ask(peerUrl, Optional.empty(), timeout);
  }

  @Override
  public void fetch(SnapshotFetch fetch, long peer, String peerUrl) throws IOException {
    fetch.from(peer, peerUrl, tls(), query.origin());
  }

  @Override
  public Optional<AutoCloseable> beginWait(ServerConfig config, NotReadyReason reason)
      throws IOException {
    return waitsForRepair
        ? Optional.of(new NetworkImportPeers(config, this).serveProbes(() -> reason))
        : Optional.empty();
  }

  @Override
  public ServerConfig.InitialCluster discover(ServerConfig config) throws StartException {
    return new ClusterDiscovery(config, this, records).find();
  }

  @Override
  public Optional<MemberTable> ask(String peerUrl, Duration timeout) {
    return query.ask(peerUrl, timeout);
  }

  @Override
  public Optional<MemberQuery.Answer> ask(String peerUrl, Returning returning, Duration timeout) {
    return query.ask(peerUrl, Optional.of(returning), timeout);
  }

  @Override
  public boolean isRunning(ServerIdentity member, String peerUrl, Duration timeout) {
    return askHealth(peerUrl, timeout)
        .filter(answer -> answer.members().clusterId() == member.clusterId())
        .filter(answer -> answer.by() == member.memberId())
        .isPresent();
  }

  @Override
  public Optional<ImportPeers> importPeers(ServerConfig config) {
    return Optional.of(new NetworkImportPeers(config, this));
  }

  @Override
  public Set<String> addresses(String host) {
    try {
      return Arrays.stream(InetAddress.getAllByName(host))
          .map(InetAddress::getHostAddress)
          .collect(Collectors.toUnmodifiableSet());
    } catch (UnknownHostException e) {
      return Set.of();
    }
  }

  @Override
  public List<String> awaitCaller(ServerConfig config, long clusterId, Duration timeout)
      throws StartException {
    log.info(
        "listening for up to {} ms for members of an existing cluster that expect this member",
        timeout.toMillis());
    try {
      return FirstCaller.await(PeerTransportSettings.of(config).withTls(tls()), clusterId, timeout);
    } catch (IOException e) {
      throw ListenFailure.of("listen-peer-urls", config.listeners().listenPeerUrls(), e);
    }
  }

  @Override
  public void rest(Duration time) {
    LockSupport.parkNanos(time.toNanos());
  }
}
