package dev.keelson.server.maintenance.certificates;

import dev.keelson.machine.work.ReportingRound;
import dev.keelson.machine.work.Worker;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.tls.CertificateLife;
import dev.keelson.tls.TlsContexts;
import dev.keelson.tls.TlsException;
import dev.keelson.tls.TlsSettings;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The worker that reads certificates anew when their files change ("keelson-certificates"), so that
 * they can be renewed without a restart.
 */
public final class CertificateWatch extends ReportingRound implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(CertificateWatch.class);
  private static final long LOOK_NANOS = 1_000_000_000;

  private final Optional<Side> clients;
  private final Optional<Side> peers;
  private final Worker worker;

  /** The certificates for connections with clients, or with peers. */
  public static final class Side {
    private final String name;
    private final TlsContexts contexts;

    // Owned by the worker. No fault is an empty text.
    private String seen = "";
    private String told = "";

    private Side(String name, TlsContexts contexts) {
      this.name = name;
      this.contexts = contexts;
    }

    /** As it stands in logs and metrics. */
    public String name() {
      return name;
    }

    /** The file that cannot be used, and its fault. */
    public Optional<String> problem() {
      return contexts.problem();
    }

    public List<CertificateLife> certificates() {
      return contexts.certificates();
    }

    private void look() {
      if (contexts.refresh()) {
        log.info("certificates reloaded for={}", name);
      }
      String now = problem().orElse("");
      // A pair of files may be seen while one of them is exchanged: only what lasts is reported.
      if (now.equals(seen) && !now.equals(told)) {
        told = now;
        if (now.isEmpty()) {
          log.info("certificate problem resolved for={}", name);
        } else {
          log.warn("certificate problem detected for={} reason=\"{}\"", name, now);
        }
      }
      seen = now;
    }
  }

  private CertificateWatch(
      Optional<Side> clients, Optional<Side> peers, Consumer<Throwable> failed, Worker worker) {
    super(failed);
    this.clients = clients;
    this.peers = peers;
    this.worker = worker;
  }

  /**
   * Reads what is configured; does not follow it yet.
   *
   * @param protocols that clients may speak
   * @param failed is told why the worker ended before it was closed
   * @throws TlsException with one line for the operator
   */
  public static CertificateWatch open(
      ServerConfig.Security security,
      List<String> protocols,
      Consumer<Throwable> failed,
      Worker worker)
      throws TlsException {
    return new CertificateWatch(
        open("clients", security.clients(), protocols),
        open("peers", security.peers(), List.of()),
        failed,
        worker);
  }

  private static Optional<Side> open(
      String name, TlsSettings settings, List<String> applicationProtocols) throws TlsException {
    return settings.isOn() || settings.authorities().isPresent()
        ? Optional.of(new Side(name, TlsContexts.open(settings, applicationProtocols)))
        : Optional.empty();
  }

  public Optional<TlsContexts> clients() {
    return clients.map(side -> side.contexts);
  }

  public Optional<TlsContexts> peers() {
    return peers.map(side -> side.contexts);
  }

  /** Those that have certificates. */
  public List<Side> sides() {
    return Stream.of(clients, peers).flatMap(Optional::stream).toList();
  }

  public void start() {
    if (!sides().isEmpty()) {
      worker.start(this);
    }
  }

  @Override
  public long run() {
    sides().forEach(Side::look);
    return LOOK_NANOS;
  }

  @Override
  public void close() {
    worker.close();
  }
}
