package dev.keelson.server.bootstrap;

import dev.keelson.machine.time.SystemClock;
import dev.keelson.server.api.port.ListenAddress;
import dev.keelson.server.api.port.PortSecurity;
import dev.keelson.server.api.port.WaitingPort;
import dev.keelson.server.bootstrap.restore.ImportPeers;
import dev.keelson.server.cluster.EtcdData;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.config.MemberUrl;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.replication.transport.MemberQuery;
import dev.keelson.server.replication.transport.QueryPort;
import dev.keelson.tls.TlsContexts;
import dev.keelson.tls.TlsException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The other members of a stopped etcd cluster over the network. While this one waits for them, its
 * ports tell what for.
 */
record NetworkImportPeers(ServerConfig config, NetworkMemberLookup lookup) implements ImportPeers {
  private static final Logger log = LoggerFactory.getLogger(NetworkImportPeers.class);
  private static final Duration ASK = Duration.ofSeconds(1);
  private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(500);

  /** Nothing is lost with it but answers: the others ask again. */
  private static void report(Thread thread, Throwable bug) {
    log.error("thread={} failed", thread.getName(), bug);
  }

  @Override
  public Member self(long id, boolean learner) {
    var clientUrls =
        config.listeners().advertiseClientUrls().stream().map(MemberUrl::toString).toList();
    return new Member(id, config.identity().name(), ownUrls(), clientUrls, learner);
  }

  private List<String> ownUrls() {
    return new PeerUrlFlags(config).advertised();
  }

  @Override
  public List<MemberQuery.Answer> ask(List<String> peerUrls) {
    var flags = new PeerUrlFlags(config);
    return Stream.concat(peerUrls.stream(), flags.others().stream())
        .distinct()
        .filter(url -> !flags.own().contains(url) && !ownUrls().contains(url))
        .map(url -> lookup.askHealth(url, ASK))
        .flatMap(Optional::stream)
        .toList();
  }

  @Override
  public Announcement announce(EtcdData data, List<Member> members) throws IOException {
    var reason = new AtomicReference<>(NotReadyReason.Code.IMPORT_STARTING.with());
    var clients = serveProbes(reason::get);
    try {
      var peers =
          QueryPort.start(
              PeerTransportSettings.of(config).withTls(lookup.tls()),
              data,
              members,
              new SystemClock(),
              NetworkImportPeers::report);
      return new Announcement() {
        @Override
        public void waitsFor(NotReadyReason what) {
          reason.set(what);
        }

        @Override
        public void close() {
          peers.close();
          clients.close();
        }
      };
    } catch (IOException e) {
      clients.close();
      throw e;
    }
  }

  WaitingPort serveProbes(Supplier<NotReadyReason> reason) throws IOException {
    return WaitingPort.start(
        ListenAddress.of(config.listeners()), clientTls(), reason, NetworkImportPeers::report);
  }

  /** For HTTP/1.1 alone. */
  private Optional<PortSecurity> clientTls() throws IOException {
    var settings = config.security().clients();
    try {
      return settings.isOn()
          ? Optional.of(PortSecurity.of(TlsContexts.open(settings, List.of("http/1.1")), false))
          : Optional.empty();
    } catch (TlsException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public void rest() {
    lookup.rest(BETWEEN_ROUNDS);
  }
}
