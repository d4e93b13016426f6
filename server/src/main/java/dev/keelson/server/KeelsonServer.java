package dev.keelson.server;

import static java.util.Objects.requireNonNull;

import dev.keelson.machine.work.Workers;
import dev.keelson.raft.Message;
import dev.keelson.raft.RaftNode;
import dev.keelson.raft.RaftStatus;
import dev.keelson.server.api.audit.AuditLog;
import dev.keelson.server.api.call.CallDecorator;
import dev.keelson.server.api.port.ClientPort;
import dev.keelson.server.api.port.ClientPortConfig;
import dev.keelson.server.api.port.ListenAddress;
import dev.keelson.server.api.port.PortSecurity;
import dev.keelson.server.api.service.Monitoring;
import dev.keelson.server.bootstrap.ListenFailure;
import dev.keelson.server.bootstrap.NetworkMemberLookup;
import dev.keelson.server.bootstrap.PeerTransportSettings;
import dev.keelson.server.bootstrap.RestoredRevision;
import dev.keelson.server.bootstrap.discovery.SrvRecords;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.config.TlsFlags;
import dev.keelson.server.datadir.PeerIncarnations;
import dev.keelson.server.health.RepairCounts;
import dev.keelson.server.maintenance.certificates.CertificateWatch;
import dev.keelson.server.observability.tracing.Tracing;
import dev.keelson.server.observability.watchdog.Watchdog;
import dev.keelson.server.observability.watchdog.WatchedWorkers;
import dev.keelson.server.replication.ShutdownLeaderTransfer;
import dev.keelson.server.replication.transport.MemberQuery;
import dev.keelson.server.replication.transport.MemberTransport;
import dev.keelson.server.replication.transport.NettyPeerTransport;
import dev.keelson.server.support.CloseStack;
import dev.keelson.server.support.JavaRuntime;
import dev.keelson.tls.TlsException;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One running member: a {@link MemberRuntime} with its sockets, certificates and monitoring. A
 * member that fails closes itself, and reports why in {@link #awaitTermination}. Thread-safe.
 */
public final class KeelsonServer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(KeelsonServer.class);
  private static final String WATCHDOG = "keelson-watchdog";
  private static final String CERTIFICATES = "keelson-certificates";

  /** A worker without progress for so long is reported; a disk that is only slow takes less. */
  private static final long MIN_STALL_SECONDS = 10;

  private static final long STALLED_ELECTIONS = 10;
  private static final Duration JOIN_POLL = Duration.ofMillis(5);

  private final ServerConfig config;
  private final Machine machine;
  private final CloseStack closeStack = new CloseStack();
  private final Termination termination;
  private final CompletableFuture<Void> published = new CompletableFuture<>();
  private final Set<SocketAddress> takenOver = ConcurrentHashMap.newKeySet();
  private volatile boolean killed;
  private BooleanSupplier joined = () -> false;
  private @Nullable NettyPeerTransport transport;
  private @Nullable MemberRuntime runtime;
  private @Nullable ClientPort clientPort;

  private KeelsonServer(ServerConfig config, Machine machine) {
    this.config = config;
    this.machine = machine;
    this.termination = new Termination(config.identity(), machine.disk(), closeStack);
  }

  /**
   * Starts a member and returns when it listens; it may not have a leader yet.
   *
   * @throws StartException with one line for the operator; nothing is left open then
   */
  public static KeelsonServer start(ServerConfig config) throws StartException {
    return start(config, Machine.own(config));
  }

  /** The same on another machine than the JVM's own. */
  public static KeelsonServer start(ServerConfig config, Machine machine) throws StartException {
    return start(config, machine, false);
  }

  /**
   * The same for a member that may have its own process.
   *
   * @param waitsForRepair whether a start on corrupt data blocks until the peers can repair it
   */
  public static KeelsonServer start(ServerConfig config, Machine machine, boolean waitsForRepair)
      throws StartException {
    return start(config, machine, waitsForRepair, RepairCounts.NONE);
  }

  /**
   * The same for a member that restarts within its process.
   *
   * @param earlier its {@link #repairs}. An alert would miss a counter that is reset and returns to
   *     its old value between two scrapes.
   */
  public static KeelsonServer start(
      ServerConfig config, Machine machine, boolean waitsForRepair, RepairCounts earlier)
      throws StartException {
    JavaRuntime.warnIfOutdated();
    var server = new KeelsonServer(config, machine);
    try {
      server.open(waitsForRepair, earlier);
      return server;
    } catch (RemovedException e) {
      // Not a failure (MB13): the process logs it and exits.
      log.warn(e.getMessage());
      server.termination.stop(new MemberStop.Removed());
      return server;
    } catch (StartException | RuntimeException e) {
      server.closeStack.close();
      throw e;
    } finally {
      server.closeStack.complete();
    }
  }

  private void open(boolean waitsForRepair, RepairCounts earlier) throws StartException {
    var workers = new WatchedWorkers(machine.workers());
    // Starts the JDK's thread for timeouts, which might not start later.
    var unused = new CompletableFuture<Boolean>().completeOnTimeout(true, 1, TimeUnit.MILLISECONDS);
    PeerTransportSettings.logSource(config);
    var audit = openAuditLog();
    var certificates = watchCertificates(workers);
    var environment =
        new MemberEnvironment(
            machine.with(workers),
            RaftNode::restore,
            new NetworkMemberLookup(
                new MemberQuery(certificates.peers(), PeerTransportSettings.originOf(config)),
                SrvRecords.OF_MACHINE,
                waitsForRepair),
            (identity, peers) -> createTransport(identity, peers, certificates),
            termination);
    runtime = MemberRuntime.open(config, environment);
    closeStack.add(runtime());
    runtime().corruption().addRepairs(earlier);
    listenToPeers();
    runtime().startTasks();
    var watchdog = watchdog(workers);
    var monitoring =
        new MemberMonitoring(config, environment, runtime(), closeStack)
            .start(watchdog, transport(), certificates, audit, takenOver::contains);
    listenToClients(monitoring, certificates);
    runtime().publish(() -> published.complete(null));
    closeStack.add(watchdog);
    watchdog.start();
    closeStack.add(this::beginShutdown);
    log.info(
        "serving member={} name={} cluster={} clients={} peers={}",
        Long.toHexString(runtime().identity().memberId()),
        config.identity().name(),
        Long.toHexString(runtime().identity().clusterId()),
        config.listeners().listenClientUrls(),
        config.listeners().listenPeerUrls());
  }

  private Optional<AuditLog> openAuditLog() throws StartException {
    if (config.log().audit().isEmpty()) {
      return Optional.empty();
    }
    try {
      var audit =
          AuditLog.open(
              config.log().audit().get(),
              config.identity().name(),
              machine.epochMillis(),
              this::threadFailed);
      closeStack.add(audit);
      return Optional.of(audit);
    } catch (IOException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  /** Starts first, because a member that waits to join may be waiting for a valid certificate. */
  private CertificateWatch watchCertificates(Workers workers) throws StartException {
    try {
      var certificates =
          CertificateWatch.open(
              config.security(),
              PortSecurity.PROTOCOLS,
              cause -> termination.memberFailed(CERTIFICATES, cause),
              workers.worker(CERTIFICATES));
      closeStack.add(certificates);
      certificates.start();
      return certificates;
    } catch (TlsException e) {
      throw new StartException(TlsFlags.name(config.security(), String.valueOf(e.getMessage())), e);
    }
  }

  private MemberTransport createTransport(
      ServerIdentity identity, PeerIncarnations peers, CertificateWatch certificates) {
    var settings = PeerTransportSettings.of(config).withTls(certificates.peers());
    transport =
        new NettyPeerTransport(
            identity, settings, peers, machine.clock(), machine.random(), this::threadFailed);
    return machine.peers().outgoing(identity.memberId(), transport());
  }

  private void listenToPeers() throws StartException {
    var router = machine.peers().incoming(runtime().identity().memberId(), runtime().router());
    transport().speak(runtime().store().version()::current);
    var store = runtime().store();
    transport()
        .compareRestores(
            store::restored,
            () -> store.current().applied().term() > RestoredRevision.RESTORE_TERM);
    transport().compareTimelines(store::timelineId);
    try {
      transport().start(router, runtime().incoming());
    } catch (IOException e) {
      throw ListenFailure.of("listen-peer-urls", config.listeners().listenPeerUrls(), e);
    }
  }

  private Watchdog watchdog(WatchedWorkers workers) {
    long electionSeconds = config.timing().electionTimeoutMillis() / 1_000;
    return new Watchdog(
        workers,
        this::onEventLoops,
        Math.max(MIN_STALL_SECONDS, STALLED_ELECTIONS * electionSeconds),
        cause -> termination.memberFailed(WATCHDOG, cause),
        machine.workers().worker(WATCHDOG));
  }

  private void listenToClients(Monitoring monitoring, CertificateWatch certificates)
      throws StartException {
    var security =
        certificates
            .clients()
            .map(contexts -> PortSecurity.of(contexts, config.security().commonNameIsUser()));
    var portConfig =
        ClientPortConfig.of(ListenAddress.of(config.listeners()), security, config).with(tracing());
    var services = runtime().services(monitoring);
    joined = services.joined();
    try {
      clientPort = ClientPort.start(portConfig, services);
      closeStack.add(clientPort());
      clientPort()
          .takeOver(
              ListenAddress.toTakeOver(config.listeners()),
              runtime().store()::hasReplacedSource,
              takenOver::add);
    } catch (IOException e) {
      throw ListenFailure.ofClients(config.listeners(), e);
    }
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
          "--enable-distributed-tracing requires the OpenTelemetry SDK and OTLP exporter on the"
              + " class path; missing class: "
              + e.getMessage(),
          e);
    }
  }

  private void threadFailed(Thread thread, Throwable cause) {
    termination.memberFailed(thread.getName(), cause);
  }

  /** A failed member serves no more clients (DK-stop), but still transfers its leadership. */
  private void beginShutdown() {
    if (killed || termination.hasFailed()) {
      clientPort().breakOff();
    }
    if (!killed) {
      runtime().beginShutdown();
      long electionNanos = TimeUnit.MILLISECONDS.toNanos(config.timing().electionTimeoutMillis());
      new ShutdownLeaderTransfer(runtime().replica(), electionNanos, machine.clock()).close();
    }
  }

  /** Waits until it is known why the member stops. A stalled part may keep it open after that. */
  public MemberStop awaitStop() throws InterruptedException {
    return await(termination.reason);
  }

  /**
   * Waits until the cluster knows this member's name and client URLs, which takes a quorum (MB19).
   *
   * @return false if the member stopped before
   */
  public boolean awaitPublished() throws InterruptedException {
    var unusedResult =
        await(CompletableFuture.anyOf(published, termination.reason).thenApply(unused -> true));
    return isRunning();
  }

  /** Whether the cluster has accepted this member since its start. */
  public boolean wasPublished() {
    return published.isDone();
  }

  /** As {@link #awaitPublished}, and then waits until the member accepts client requests. */
  public boolean awaitServing() throws InterruptedException {
    while (awaitPublished() && !joined.getAsBoolean()) {
      var unused = awaitClosed(JOIN_POLL);
    }
    return isRunning();
  }

  /** Whether everything was released, now or within this time. */
  public boolean awaitClosed(Duration atMost) throws InterruptedException {
    try {
      termination.closed.get(atMost.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Waits until the member was closed, by a call or by its own failure. */
  public MemberStop awaitTermination() throws InterruptedException {
    return await(termination.result());
  }

  private static <T> T await(Future<T> future) throws InterruptedException {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("shutdown failed unexpectedly", e);
    }
  }

  /** Stops serving, makes the applied entries durable, and releases everything. */
  @Override
  public void close() {
    termination.stop(new MemberStop.Closed());
  }

  /** As {@link #close}, but aborts the calls in progress and does not transfer the leadership. */
  public void kill() {
    killed = true;
    close();
  }

  /** Whether it was neither closed nor has stopped automatically. */
  public boolean isRunning() {
    return !termination.reason.isDone();
  }

  /** The repairs so far, including those that its start was given. */
  public RepairCounts repairs() {
    return runtime == null ? RepairCounts.NONE : runtime.corruption().repairs();
  }

  /** What the member knows of its cluster at the moment. */
  public RaftStatus status() {
    return runtime().replica().status();
  }

  /** Whether this member is connected to all peers, and every one has published its addresses. */
  public boolean knowsAll() {
    return members().stream().allMatch(Member::isStarted) && isConnectedToAll();
  }

  private boolean isConnectedToAll() {
    long self = runtime().identity().memberId();
    return members().stream()
        .allMatch(peer -> peer.id() == self || transport().isConnected(peer.id(), Duration.ZERO));
  }

  /**
   * Starts an election now, as if a former leader had asked for it (dissertation 3.10). For members
   * that are started together and have no leader yet.
   *
   * @return false if it is not connected to all peers yet, or if there is a leader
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
                runtime()
                    .replica()
                    .onMessage(new Message.TimeoutNow(peer, status.id(), status.term())));
    return true;
  }

  /**
   * Runs a task on each thread that serves sockets, which serves none until the task returns.
   *
   * @return the number of those threads
   */
  public int onEventLoops(Runnable task) {
    int clients = clientPort().onEventLoops(task);
    return transport().onEventLoop(task) ? clients + 1 : clients;
  }

  private List<Member> members() {
    return runtime().store().members().table().members();
  }

  private MemberRuntime runtime() {
    return requireNonNull(runtime, "the member has not started");
  }

  private NettyPeerTransport transport() {
    return requireNonNull(transport, "the peer transport is not created yet");
  }

  private ClientPort clientPort() {
    return requireNonNull(clientPort, "the client port is not open yet");
  }
}
