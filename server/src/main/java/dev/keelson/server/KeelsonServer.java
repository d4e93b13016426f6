package dev.keelson.server;

import static java.util.Objects.requireNonNull;

import dev.keelson.raft.Message;
import dev.keelson.raft.RaftNode;
import dev.keelson.raft.RaftStatus;
import dev.keelson.server.api.audit.AuditLog;
import dev.keelson.server.api.call.CallAudit;
import dev.keelson.server.api.call.CallDecorator;
import dev.keelson.server.api.call.CallLoad;
import dev.keelson.server.api.call.CallMeasures;
import dev.keelson.server.api.http.HealthMeasures;
import dev.keelson.server.api.port.ClientPort;
import dev.keelson.server.api.port.ClientPortConfig;
import dev.keelson.server.api.port.ListenAddress;
import dev.keelson.server.api.port.PortSecurity;
import dev.keelson.server.api.service.Monitoring;
import dev.keelson.server.backup.Backups;
import dev.keelson.server.bootstrap.DivergedMarker;
import dev.keelson.server.bootstrap.ListenFailure;
import dev.keelson.server.bootstrap.NetworkMemberLookup;
import dev.keelson.server.bootstrap.PeerTransportSettings;
import dev.keelson.server.bootstrap.WalLocation;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberDirectory;
import dev.keelson.server.cluster.PeerDisks;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.config.TlsFlags;
import dev.keelson.server.maintenance.certificates.CertificateWatch;
import dev.keelson.server.maintenance.scrub.Scrub;
import dev.keelson.server.maintenance.usage.LoadTables;
import dev.keelson.server.maintenance.usage.MemberUsage;
import dev.keelson.server.maintenance.usage.SpaceScan;
import dev.keelson.server.observability.metrics.MemberMetrics;
import dev.keelson.server.observability.metrics.MetricSources;
import dev.keelson.server.observability.tracing.Tracing;
import dev.keelson.server.observability.watchdog.Watchdog;
import dev.keelson.server.observability.watchdog.WatchedWorkers;
import dev.keelson.server.replication.ShutdownLeaderTransfer;
import dev.keelson.server.replication.transport.MemberTransport;
import dev.keelson.server.replication.transport.NettyPeerTransport;
import dev.keelson.server.support.CloseStack;
import dev.keelson.tls.TlsException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One running member. {@link #start} wires everything, {@link #close} undoes it in reverse order. A
 * member that fails inside closes itself and says why in {@link #awaitTermination}. Thread-safe.
 */
public final class KeelsonServer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(KeelsonServer.class);

  /** How long a removed member still answers, and helps another one to lead. */
  private static final long REMOVED_STAYS_MILLIS = 1_000;

  private static final String WATCHDOG = "keelson-watchdog";
  private static final String CERTIFICATES = "keelson-certificates";

  /** A worker without progress for so long is reported; a slow disk alone takes less. */
  private static final long LEAST_PATIENCE_SECONDS = 10;

  private static final long STALLED_ELECTIONS = 10;

  /** How /health begins to tell what a member waits for that is not back in its cluster. */
  private static final String WAITS = "WAITS FOR ";

  private final ServerConfig config;
  private final Machine machine;
  private final WatchedWorkers workers;
  private final CloseStack closeStack = new CloseStack();
  private final CompletableFuture<MemberStop> stop = new CompletableFuture<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  private final CompletableFuture<Void> published = new CompletableFuture<>();

  /** What failed first while the member was being closed in order. */
  private final CompletableFuture<MemberStop> failedLate = new CompletableFuture<>();

  private final AtomicBoolean expelled = new AtomicBoolean();
  private volatile boolean killed;
  private @Nullable CertificateWatch certificates;
  private @Nullable NettyPeerTransport transport;
  private @Nullable MemberCore core;
  private @Nullable ClientPort clientPort;
  private Optional<AuditLog> audit = Optional.empty();

  private KeelsonServer(ServerConfig config, Machine machine) {
    this.config = config;
    this.machine = machine;
    this.workers = new WatchedWorkers(machine.workers());
  }

  /**
   * Starts a member and returns when it listens; it may not have a leader yet.
   *
   * @throws StartException with one line for the operator; nothing is left open or changed then
   */
  public static KeelsonServer start(ServerConfig config) throws StartException {
    return start(config, Machine.own(config));
  }

  /** The same on another machine than the JVM's own. */
  public static KeelsonServer start(ServerConfig config, Machine machine) throws StartException {
    var server = new KeelsonServer(config, machine);
    try {
      server.open();
      return server;
    } catch (RemovedException e) {
      // Not a fault (MB13): the process logs it and ends.
      log.warn(e.getMessage());
      server.stop.complete(new MemberStop.Removed());
      server.shutDown();
      return server;
    } catch (StartException | RuntimeException e) {
      server.closeStack.close();
      throw e;
    } finally {
      server.closeStack.complete();
    }
  }

  /**
   * Waits until it is known how the member ends, which it may not have done yet: a part that hangs
   * keeps it from being closed.
   */
  public MemberStop awaitStop() throws InterruptedException {
    try {
      return stop.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("shutdown failed unexpectedly", e);
    }
  }

  /**
   * Waits until the cluster knows this member's name and client URLs, for which it needs a quorum
   * (MB19).
   *
   * @return false if the member ended before
   */
  public boolean awaitPublished() throws InterruptedException {
    try {
      CompletableFuture.anyOf(published, stop).get();
      return isRunning();
    } catch (ExecutionException e) {
      throw new IllegalStateException("shutdown failed unexpectedly", e);
    }
  }

  /** Whether everything was let go of, now or within this time. */
  public boolean awaitClosed(Duration atMost) throws InterruptedException {
    try {
      closed.get(atMost.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException("shutdown failed unexpectedly", e);
    }
  }

  /** Waits until the member was closed, by a call or by its own failure. */
  public MemberStop awaitTermination() throws InterruptedException {
    var result =
        stop.thenCombine(
            closed,
            (how, unused) -> how instanceof MemberStop.Closed ? failedLate.getNow(how) : how);
    try {
      return result.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("shutdown failed unexpectedly", e);
    }
  }

  /** Stops serving, makes what is applied durable, and lets go of everything. */
  @Override
  public void close() {
    if (stop.complete(new MemberStop.Closed())) {
      shutDown();
    } else {
      closed.join();
    }
  }

  /**
   * Ends the member at once: unlike {@link #close} it does not transfer its leadership, and calls
   * under way are broken off.
   */
  public void kill() {
    killed = true;
    close();
  }

  /** Whether it was neither closed nor has it stopped by itself. */
  public boolean isRunning() {
    return !stop.isDone();
  }

  /** What the member knows of its cluster at the moment. */
  public RaftStatus status() {
    return core().replica().status();
  }

  /** Whether this member is connected to all peers, and every one has published its addresses. */
  public boolean knowsAll() {
    var members = core().store().members().table().members();
    return members.stream().allMatch(Member::isStarted) && isConnectedToAll();
  }

  private boolean isConnectedToAll() {
    long self = core().identity().memberId();
    return core().store().members().table().members().stream()
        .allMatch(peer -> peer.id() == self || transport().isConnected(peer.id(), Duration.ZERO));
  }

  /**
   * Stands for leadership now instead of waiting until it misses a leader, as if a former one had
   * asked for it (dissertation 3.10). For members that are started together and have none yet.
   *
   * @return whether it did: not before it is connected to all, nor where there is a leader
   */
  public boolean stand() {
    var status = status();
    if (status.hasLeader() || !isConnectedToAll()) {
      return false;
    }
    status.configuration().voters().stream()
        .filter(peer -> peer != status.id())
        .findFirst()
        .ifPresent(
            peer ->
                core()
                    .replica()
                    .onMessage(new Message.TimeoutNow(peer, status.id(), status.term())));
    return true;
  }

  /**
   * Runs something on each thread that serves sockets; as long as it takes, that one does not.
   *
   * @return on how many
   */
  public int onEventLoops(Runnable task) {
    int clients = requireNonNull(clientPort, "the member has not started").onEventLoops(task);
    return transport().onEventLoop(task) ? clients + 1 : clients;
  }

  private MemberCore core() {
    return requireNonNull(core, "the member has not started");
  }

  private void shutDown() {
    closeStack.close();
    closed.complete(null);
  }

  /** On a thread of its own; perhaps while the member is still being opened. */
  private void shutDownByItself() {
    Thread.ofPlatform()
        .name("keelson-stop")
        .start(
            () -> {
              closeStack.awaitComplete();
              shutDown();
            });
  }

  /** A thread ended that the member cannot be without. */
  private void memberFailed(String thread, Throwable cause) {
    if (DivergedMarker.isCalledForBy(cause)) {
      noteDamage(cause);
    }
    var failed = new MemberStop.Failed(thread, cause);
    if (stop.complete(failed)) {
      log.error("member failed thread={}: stopping", thread, cause);
      shutDownByItself();
    } else if (!hasFailed() && failedLate.complete(failed)) {
      log.error("member failed thread={} while it was stopping", thread, cause);
    }
  }

  /** First of all: the process may end as soon as the member is known to have ended. */
  private void noteDamage(Throwable cause) {
    try {
      var disk = machine.disk();
      var identity = config.identity();
      var files = MemberDirectory.of(disk, identity.dataDir(), identity.walDir());
      new DivergedMarker(disk, files.home()).set(String.valueOf(cause.getMessage()));
    } catch (IOException e) {
      log.error("failed to mark the data directory as corrupt", e);
    }
  }

  /** The cluster wants us no more. What is on its way to clients leaves before we do (MB12). */
  private void expelled(MemberStop how, long delayMillis) {
    if (!expelled.compareAndSet(false, true)) {
      return;
    }
    switch (how) {
      case MemberStop.Replaced(var detail, var unused) -> log.error("stopping member: {}", detail);
      case MemberStop.Removed unused ->
          log.warn(
              "stopping member: it was permanently removed from the cluster; delete its"
                  + " data directory {} before you add it again",
              config.identity().dataDir());
      case MemberStop.OtherData(var reason) -> log.error("stopping member: {}", reason);
      case MemberStop.Closed unused -> {}
      case MemberStop.Failed unused -> {}
    }
    CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS)
        .execute(
            () -> {
              if (stop.complete(how)) {
                shutDownByItself();
              }
            });
  }

  private void open() throws StartException {
    openAuditLog();
    certificates = openCertificates();
    closeStack.add(certificates());
    // At once: a member that waits to join may be waiting for a certificate that is right.
    certificates().start();
    var opened = MemberCore.open(config, surroundings());
    core = opened;
    closeStack.add(opened);
    WalLocation.recordCreated(machine.disk(), opened.files());
    listenToPeers(opened);
    opened.bootstrap().watchPeers(opened.replica());
    var tasks = new BackgroundTasks(config, machine.with(workers), opened, this::memberFailed);
    tasks.start(transport(), closeStack);
    var scrub = tasks.scrub();
    var watchdog = watchdog();
    var backups =
        MemberBackups.open(
            config, opened, machine, cause -> memberFailed(MemberBackups.WORKER, cause));
    startClientPort(opened, monitoring(opened, watchdog, scrub, backups));
    closeStack.add(watchdog);
    watchdog.start();
    closeStack.add(scrub);
    scrub.start();
    backups.ifPresent(
        started -> {
          closeStack.add(started);
          started.start();
        });
    long electionNanos = TimeUnit.MILLISECONDS.toNanos(config.timing().electionTimeoutMillis());
    var handOver = new ShutdownLeaderTransfer(opened.replica(), electionNanos, machine.clock());
    closeStack.add(() -> leaveInOrder(handOver));
    var identity = opened.identity();
    log.info(
        "serving member={} name={} cluster={} clients={} peers={}",
        Long.toHexString(identity.memberId()),
        config.identity().name(),
        Long.toHexString(identity.clusterId()),
        config.listeners().listenClientUrls(),
        config.listeners().listenPeerUrls());
  }

  private void openAuditLog() throws StartException {
    if (config.log().audit().isPresent()) {
      try {
        var opened =
            AuditLog.open(
                config.log().audit().get(),
                config.identity().name(),
                machine.epochMillis(),
                (thread, bug) -> memberFailed(thread.getName(), bug));
        closeStack.add(opened);
        audit = Optional.of(opened);
      } catch (IOException e) {
        throw new StartException(String.valueOf(e.getMessage()), e);
      }
    }
  }

  private CertificateWatch openCertificates() throws StartException {
    try {
      return CertificateWatch.open(
          config.security(),
          PortSecurity.PROTOCOLS,
          cause -> memberFailed(CERTIFICATES, cause),
          workers.worker(CERTIFICATES));
    } catch (TlsException e) {
      throw new StartException(TlsFlags.name(config.security(), String.valueOf(e.getMessage())), e);
    }
  }

  private CertificateWatch certificates() {
    return requireNonNull(certificates, "the certificates are not loaded yet");
  }

  private void leaveInOrder(ShutdownLeaderTransfer handOver) {
    if (killed || hasFailed()) {
      // A member that has failed serves no client any more (DK-stop), but a peer may lead the
      // sooner.
      requireNonNull(clientPort, "the client port is not open yet").breakOff();
    }
    if (!killed) {
      handOver.close();
    }
  }

  private boolean hasFailed() {
    return stop.getNow(new MemberStop.Closed()) instanceof MemberStop.Failed;
  }

  private MemberCore.Surroundings surroundings() {
    return new MemberCore.Surroundings(
        machine.with(workers),
        RaftNode::restore,
        new NetworkMemberLookup(certificates().peers()),
        this::transport,
        new Events());
  }

  /** On any thread of the member. */
  private final class Events implements MemberCore.Events {
    @Override
    public void memberFailed(String worker, Throwable cause) {
      KeelsonServer.this.memberFailed(worker, cause);
    }

    @Override
    public void memberRemoved() {
      expelled(new MemberStop.Removed(), REMOVED_STAYS_MILLIS);
    }

    @Override
    public void memberExpelled(MemberStop how) {
      expelled(how, 0);
    }
  }

  private MemberTransport transport(ServerIdentity identity, PeerDisks disks) {
    var opened =
        new NettyPeerTransport(
            identity,
            PeerTransportSettings.of(config).withTls(certificates().peers()),
            disks,
            machine.clock(),
            machine.random(),
            (thread, bug) -> memberFailed(thread.getName(), bug));
    transport = opened;
    return machine.peers().outgoing(identity.memberId(), opened);
  }

  private Watchdog watchdog() {
    long electionSeconds = config.timing().electionTimeoutMillis() / 1_000;
    return new Watchdog(
        workers,
        this::onEventLoops,
        Math.max(LEAST_PATIENCE_SECONDS, STALLED_ELECTIONS * electionSeconds),
        cause -> memberFailed(WATCHDOG, cause),
        machine.workers().worker(WATCHDOG));
  }

  private NettyPeerTransport transport() {
    return requireNonNull(transport, "the peer transport is not created yet");
  }

  private void listenToPeers(MemberCore core) throws StartException {
    var router = machine.peers().incoming(core.identity().memberId(), core.router());
    transport().speak(core.store().version()::current);
    try {
      transport().start(router, core.incoming());
    } catch (IOException e) {
      throw ListenFailure.of("listen-peer-urls", config.listeners().listenPeerUrls(), e);
    }
  }

  private Monitoring monitoring(
      MemberCore core, Watchdog watchdog, Scrub scrub, Optional<Backups> backups) {
    var usage = startUsage(core);
    var calls =
        new CallMeasures(
            config.metrics().extensive() ? Optional.of(machine.clock()) : Optional.empty(),
            new CallLoad(usage.load(), machine.clock()));
    var health = new HealthMeasures();
    var sources =
        new MetricSources(
            core.identity(),
            core.stages(),
            core.store(),
            core.space(),
            core.leases()::stats,
            core.watch()::stats,
            transport()::stats,
            core::replacements,
            calls,
            health,
            watchdog::stalls,
            scrub,
            usage.space(),
            config.metrics().prefixes(),
            backups,
            audit,
            certificates(),
            machine.epochSeconds(),
            config.resources().memoryBytes(Runtime.getRuntime().maxMemory()));
    var metrics = new MemberMetrics(sources);
    closeStack.add(metrics);
    Supplier<Optional<String>> standstill =
        () -> watchdog.reason().or(() -> core.waitsFor().map(WAITS::concat));
    var overview =
        new MemberOverview(config, core, machine)
            .open(sources, metrics, standstill, this::memberFailed);
    closeStack.add(overview);
    overview.start();
    var audited = audit.isPresent() ? audit.get() : CallAudit.NONE;
    return new Monitoring(
        calls, health, metrics, standstill, Optional.of(overview), audited, Optional.of(usage));
  }

  /** The watchdog does not watch the scan, because a member can serve without it. */
  private MemberUsage startUsage(MemberCore core) {
    var scan =
        new SpaceScan(
            core.store(),
            core.space()::reportedBytes,
            machine.clock(),
            cause -> memberFailed(SpaceScan.WORKER, cause));
    var worker = machine.workers().worker(SpaceScan.WORKER);
    closeStack.add(worker);
    worker.start(scan);
    return new MemberUsage(scan, new LoadTables(machine.clock().nanoTime()), core.survey());
  }

  private void startClientPort(MemberCore core, Monitoring monitoring) throws StartException {
    var addresses = ListenAddress.of(config.listeners());
    var security =
        certificates()
            .clients()
            .map(contexts -> PortSecurity.of(contexts, config.security().commonNameIsUser()));
    var portConfig = ClientPortConfig.of(addresses, security, config).with(tracing());
    try {
      var port = ClientPort.start(portConfig, core.services(monitoring));
      clientPort = port;
      closeStack.add(port);
    } catch (IOException e) {
      throw ListenFailure.ofClients(config.listeners(), e);
    }
    core.publish(() -> published.complete(null));
  }

  private CallDecorator tracing() throws StartException {
    if (config.tracing().isEmpty()) {
      return CallDecorator.NONE;
    }
    try {
      var tracing = Tracing.start(config.tracing().get());
      closeStack.add(tracing);
      return tracing.calls();
    } catch (NoClassDefFoundError e) {
      throw new StartException(
          "--enable-distributed-tracing requires the OpenTelemetry SDK and OTLP"
              + " exporter on the class path; missing class: "
              + e.getMessage(),
          e);
    }
  }
}
