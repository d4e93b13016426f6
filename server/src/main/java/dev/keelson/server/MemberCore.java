package dev.keelson.server;

import static java.util.Objects.requireNonNull;

import dev.keelson.api.command.Capabilities;
import dev.keelson.raft.Consensus;
import dev.keelson.raft.LogReader;
import dev.keelson.raft.PeerProgress;
import dev.keelson.raft.RaftConfig;
import dev.keelson.raft.RestoredState;
import dev.keelson.raft.SnapshotDescriptor;
import dev.keelson.server.api.service.AuthDependencies;
import dev.keelson.server.api.service.HubKeyWatch;
import dev.keelson.server.api.service.LeaseDependencies;
import dev.keelson.server.api.service.LiveStoreInsight;
import dev.keelson.server.api.service.Monitoring;
import dev.keelson.server.api.service.Reconfiguration;
import dev.keelson.server.api.service.ServiceDependencies;
import dev.keelson.server.bootstrap.BootstrapChecks;
import dev.keelson.server.bootstrap.DivergenceReporter;
import dev.keelson.server.bootstrap.ExclusionHandler;
import dev.keelson.server.bootstrap.JoinProgress;
import dev.keelson.server.bootstrap.MemberEvents;
import dev.keelson.server.bootstrap.MemberLookup;
import dev.keelson.server.bootstrap.MemberPublisher;
import dev.keelson.server.bootstrap.MemberStorage;
import dev.keelson.server.bootstrap.RejoinSetup;
import dev.keelson.server.bootstrap.StartupContext;
import dev.keelson.server.bootstrap.rejoin.AbandonedReplacement;
import dev.keelson.server.bootstrap.rejoin.Errands;
import dev.keelson.server.bootstrap.rejoin.Rejoin;
import dev.keelson.server.bootstrap.rejoin.ReturningMembers;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberDirectory;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.PeerDisks;
import dev.keelson.server.cluster.ReconfigurationRules;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.cluster.version.Features;
import dev.keelson.server.config.MemberUrl;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.lease.LeaseLoop;
import dev.keelson.server.maintenance.space.DiskSpace;
import dev.keelson.server.maintenance.space.PeerDiskStatus;
import dev.keelson.server.maintenance.space.QuotaRule;
import dev.keelson.server.maintenance.space.SpaceGuard;
import dev.keelson.server.maintenance.space.SpaceReclaimer;
import dev.keelson.server.observability.metrics.MetricSources;
import dev.keelson.server.replication.FeatureGate;
import dev.keelson.server.replication.LevelObstacles;
import dev.keelson.server.replication.PeerSurvey;
import dev.keelson.server.replication.TimestampingReplica;
import dev.keelson.server.replication.replica.ApplyStage;
import dev.keelson.server.replication.replica.DurabilityGate;
import dev.keelson.server.replication.replica.LogRetention;
import dev.keelson.server.replication.replica.PendingProposals;
import dev.keelson.server.replication.replica.ReplicaInbox;
import dev.keelson.server.replication.replica.ReplicaLimits;
import dev.keelson.server.replication.replica.ReplicaLoop;
import dev.keelson.server.replication.replica.WalStage;
import dev.keelson.server.replication.snapshot.IncomingSnapshots;
import dev.keelson.server.replication.snapshot.OutgoingSnapshots;
import dev.keelson.server.replication.transport.MemberTransport;
import dev.keelson.server.replication.transport.PeerListener;
import dev.keelson.server.state.apply.FlushLoop;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.server.state.apply.StateComparison;
import dev.keelson.server.state.watch.StoreHistory;
import dev.keelson.server.state.watch.WatchHub;
import dev.keelson.server.state.watch.WatchWorkers;
import dev.keelson.server.support.CloseStack;
import dev.keelson.storage.wal.WalAudit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member without sockets: its log, its state machine and all stages between them, wired to
 * whatever surrounds it. In production those are threads, the disk, RocksDB and Netty; in a
 * simulation models of them. It works as soon as it is open; messages of peers go to {@link
 * #router} and their snapshots to {@link #incoming}.
 */
public final class MemberCore implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(MemberCore.class);

  private final ServerConfig config;
  private final Surroundings around;
  private final Machine machine;
  private final CloseStack closeStack;
  private final MemberStorage storage;
  private final AuthDependencies auth;
  private final MemberTransport transport;
  private final PeerSurvey survey;
  private final Consensus node;
  private final IncomingSnapshots incoming;
  private final WatchHub watch;
  private final ReplicaInbox inbox;
  private final TimestampingReplica writes;
  private final LeaseLoop leases;
  private final SpaceGuard space;
  private final SpaceReclaimer reclaimer;
  private final AtomicLong walTrimmedTo = new AtomicLong();
  private final MetricSources.Stages stages;
  private final ReconfigurationRules rules;
  private final ReturningMembers returning;
  private final Optional<Rejoin> rejoin;
  private final ExclusionHandler departure;
  private final AbandonedReplacement abandoned;
  private final BootstrapChecks bootstrap;

  /** What a member is put into. */
  public record Surroundings(
      Machine machine,
      Consensus.Factory consensus,
      MemberLookup lookup,
      Network network,
      Events events) {
    private StartupContext startup() {
      return machine.startupContext(lookup, events);
    }
  }

  /** Makes the way to the other members, once the identity of this one is known. */
  @FunctionalInterface
  public interface Network {
    MemberTransport transport(ServerIdentity identity, PeerDisks disks);
  }

  /** What makes a member stop. Called on any of its threads; must not block. */
  public interface Events extends MemberEvents {}

  private MemberCore(
      ServerConfig config, Surroundings around, MemberStorage storage, CloseStack closeStack)
      throws StartException {
    this.config = config;
    this.around = around;
    this.machine = around.machine;
    this.storage = storage;
    this.closeStack = closeStack;
    this.bootstrap = new BootstrapChecks(around.startup(), storage);
    closeStack.add(bootstrap);
    this.auth = AuthSetup.open(config.auth(), store(), around);
    closeStack.add(auth.passwords());
    this.transport = around.network.transport(identity(), storage.peerDisks());
    closeStack.add(transport);
    this.survey = new PeerSurvey(identity().memberId(), store().members()::table, transport);
    store().members().whenChanged(this::membersChanged);
    this.node = node();
    this.incoming = incomingSnapshots();
    this.watch = watchHub();
    var limits =
        ReplicaLimits.of(
            config.timing().heartbeatIntervalMillis(), config.timing().electionTimeoutMillis());
    var pending = new PendingProposals(limits.maxPendingProposals(), machine.clock());
    var gate = new DurabilityGate(transport);
    this.inbox =
        new ReplicaInbox(
            transport.worker("keelson-replica", machine.workers()),
            node.status(),
            limits,
            pending,
            gate,
            machine.clock(),
            machine.random().nextLong());
    this.writes =
        new TimestampingReplica(inbox, machine.epochMillis(), store().members()::table, transport);
    var errands = new Errands(machine.workers(), around.events);
    closeStack.add(errands);
    this.departure =
        new ExclusionHandler(config, around.startup(), storage, errands, inbox::status);
    this.abandoned =
        new AbandonedReplacement(
            identity().memberId(),
            store().members()::table,
            inbox,
            machine.workers(),
            machine.clock(),
            around.events);
    var diskBytes = sizesOf(machine.space());
    this.space = spaceGuard(quotaRule(config, diskBytes.getFirst()));
    this.reclaimer = new SpaceReclaimer(store(), machine.space(), this::trimWal, machine.clock());
    this.leases = leaseKeeper(limits);
    this.stages = stages(pending, diskBytes.getLast());
    this.rules =
        new ReconfigurationRules(
            identity().memberId(),
            config.membership().strictReconfigCheck(),
            config.membership().maxLearners(),
            transport::isConnected);
    closeStack.add(abandoned);
    abandoned.check(store().members().table());
    var setup = new RejoinSetup(config, around.startup(), storage);
    this.returning = setup.forOthers(inbox, rules, errands);
    this.rejoin = setup.make(inbox, rules);
    rejoin.ifPresent(
        back -> {
          closeStack.add(back);
          back.start();
        });
  }

  /**
   * Opens a member's data and sets it to work.
   *
   * @throws StartException with one line for the operator; nothing is left open or changed then
   */
  public static MemberCore open(ServerConfig config, Surroundings around) throws StartException {
    var closeStack = new CloseStack();
    var storage = MemberStorage.open(config, around.startup());
    closeStack.add(storage);
    try {
      return new MemberCore(config, around, storage, closeStack);
    } catch (UncheckedIOException e) {
      closeStack.close();
      throw MemberStorage.refusal(requireNonNull(e.getCause()), config.identity().dataDir());
    } catch (StartException | RuntimeException e) {
      closeStack.close();
      throw e;
    }
  }

  // ---- What it is made of -----------------------------------------------------------------------

  private void membersChanged(MemberTable table) {
    transport.membersChanged();
    abandoned.check(table);
    if (table.isRemoved(identity().memberId())) {
      departure.removed(table);
    }
  }

  private Consensus node() {
    var wal = storage.wal();
    int heartbeatMillis = config.timing().heartbeatIntervalMillis();
    var raftConfig =
        RaftConfig.defaults(
                identity().memberId(), config.timing().electionTimeoutMillis() / heartbeatMillis, 1)
            .withWaitingBytes(machine.tuning().waitingEntryBytes());
    var applied = store().current().applied();
    var base = new SnapshotDescriptor(applied, store().members().configuration());
    var state = new RestoredState(wal.hardState(), base, applied.index());
    return around.consensus.restore(raftConfig, state, wal, machine.random());
  }

  private IncomingSnapshots incomingSnapshots() {
    return new IncomingSnapshots(
        store(),
        machine.tuning().store(),
        machine.disk(),
        storage.state(),
        machine.engines(),
        storage.marker());
  }

  private WatchHub watchHub() {
    var workers =
        new WatchWorkers(
            new StoreHistory(store()),
            machine.tuning().watch(),
            machine.clock(),
            machine.random().nextLong(),
            config.timing().watchProgressMillis(),
            around.events::memberFailed,
            machine.workers());
    closeStack.add(workers);
    store().listen(workers.hub());
    return workers.hub();
  }

  private SpaceGuard spaceGuard(QuotaRule rule) {
    return new SpaceGuard(
        identity().memberId(),
        rule,
        () -> store().current().storedBytes(),
        store().alarms()::raised,
        inbox,
        new PeerDiskStatus(
            identity().memberId(),
            store().members()::table,
            transport,
            inbox::status,
            inbox::transferLeadership));
  }

  private static QuotaRule quotaRule(ServerConfig config, long diskBytes) {
    long configured = config.limits().quotaBackendBytes();
    var rule = QuotaRule.of(configured, diskBytes);
    if (configured == 0 && diskBytes == 0) {
      log.warn(
          "failed to determine the size of the file system of {}, so no storage quota"
              + " applies; set one with --quota-backend-bytes",
          config.identity().dataDir());
    } else {
      log.info("storage quota bytes={} disk={}", rule.reportedBytes(), diskBytes);
    }
    return rule;
  }

  /** Of the disk for the data and, last, of that for the log. */
  private static List<Long> sizesOf(DiskSpace disk) throws StartException {
    try {
      return disk.volumes().stream().map(DiskSpace.Volume::totalBytes).toList();
    } catch (IOException e) {
      throw new StartException("failed to determine the disk size: " + e, e);
    }
  }

  private LeaseLoop leaseKeeper(ReplicaLimits limits) {
    long electionNanos = limits.tickNanos() * limits.electionTicks();
    return new LeaseLoop(
        store().current(),
        writes,
        transport,
        new LeaseLoop.Timing(
            machine.clock(),
            limits.requestTimeoutNanos(),
            electionNanos,
            config.timing().leaseCheckpointNanos()),
        around.events,
        machine.random().nextLong(),
        machine.workers().worker("keelson-lease"));
  }

  private MetricSources.Stages stages(PendingProposals pending, long logDiskBytes) {
    var flushLoop = flushLoop();
    closeStack.add(flushLoop);
    closeStack.add(leases);
    var apply =
        new ApplyStage(
            store(),
            inbox,
            flushLoop,
            space,
            leases,
            comparison(),
            incoming,
            around.events,
            machine.clock(),
            machine.workers().worker("keelson-apply"),
            config.warnings().applyNanos());
    closeStack.add(apply);
    var wal =
        new WalStage(
            storage.takeWal(),
            inbox,
            storage.marker()::clear,
            around.events,
            machine.clock(),
            machine.workers());
    closeStack.add(wal);
    var outgoing =
        new OutgoingSnapshots(
            store(),
            machine.disk(),
            storage.state(),
            machine.engines(),
            store -> MemberRegister.load(store).orElseThrow().configuration(),
            transport,
            inbox,
            around.events,
            machine.workers().worker("keelson-checkpoint"));
    closeStack.add(outgoing);
    var retention =
        LogRetention.on(
                logDiskBytes,
                config.timing().snapshotCatchupEntries(),
                machine.tuning().maxLaggingBytes())
            .trimmedBy(walTrimmedTo::get);
    var loop = new ReplicaLoop(node, inbox, wal, apply, outgoing, transport, retention, departure);
    closeStack.add(loop);
    flushLoop.start();
    leases.start();
    loop.start();
    return new MetricSources.Stages(inbox, pending, loop, wal, apply, flushLoop);
  }

  private void trimWal(long flushedIndex) {
    walTrimmedTo.set(flushedIndex);
    inbox.flushed(flushedIndex);
  }

  private FlushLoop flushLoop() {
    var limits =
        new FlushLoop.Limits(
            machine.tuning().flushBytes(),
            config.timing().snapshotCount(),
            machine.tuning().flushAgeNanos());
    return new FlushLoop(
        store(),
        limits,
        index -> {
          inbox.flushed(index);
          incoming.flushedTo(index);
        },
        cause -> around.events.memberFailed("keelson-upkeep", cause),
        machine.clock(),
        machine.workers().worker("keelson-upkeep"));
  }

  private StateComparison comparison() {
    return new StateComparison(
        identity().memberId(),
        store().members()::table,
        new DivergenceReporter(inbox, storage.diverged()));
  }

  // ---- What it offers ---------------------------------------------------------------------------

  public ServerIdentity identity() {
    return storage.identity();
  }

  public LiveStore store() {
    return storage.store();
  }

  public ReplicaInbox replica() {
    return inbox;
  }

  public LeaseLoop leases() {
    return leases;
  }

  public WatchHub watch() {
    return watch;
  }

  public SpaceGuard space() {
    return space;
  }

  MemberDirectory files() {
    return storage.files();
  }

  SpaceReclaimer reclaimer() {
    return reclaimer;
  }

  /** Where what is under way can be counted. */
  public MetricSources.Stages stages() {
    return stages;
  }

  /** Takes the messages of peers. */
  public PeerListener router() {
    return new PeerMessageRouter(inbox, leases, returning, bootstrap, departure, survey);
  }

  /** Asks the other members for their local figures. */
  public PeerSurvey survey() {
    return survey;
  }

  /** Where snapshots of peers arrive. */
  public IncomingSnapshots incoming() {
    return incoming;
  }

  /** What this member waits for to take part in its cluster; empty if it does. */
  Optional<String> waitsFor() {
    return rejoin
        .flatMap(Rejoin::waitsFor)
        .or(bootstrap::waitsFor)
        .or(() -> space.isAside() ? Optional.of("room on its disk") : Optional.empty());
  }

  /** What all members support, as far as this member knows. */
  public Capabilities usableCapabilities() {
    var others =
        store().members().table().members().stream()
            .filter(member -> member.id() != identity().memberId())
            .map(member -> transport.capabilitiesOf(member.id()))
            .toList();
    return store().version().current().usable(Features.OWN, others);
  }

  BootstrapChecks bootstrap() {
    return bootstrap;
  }

  long replacements() {
    return returning.replacements();
  }

  /** By which data directories peers are known. */
  public PeerDisks peerDisks() {
    return storage.peerDisks();
  }

  /** The log with all entries that were appended, durable or not; for the replica's thread. */
  public LogReader log() {
    return storage.wal();
  }

  /** Reads again what was written of the log. */
  WalAudit auditLog() {
    return storage.wal().audit();
  }

  /** How far the followers are, if this member leads; for the replica's thread. */
  public List<PeerProgress> progress() {
    return node.progress();
  }

  /** What the services stand on. */
  public ServiceDependencies services(Monitoring monitoring) {
    return new ServiceDependencies(
        identity(),
        new FeatureGate(
            writes,
            this::usableCapabilities,
            new LevelObstacles(identity().memberId(), store(), transport)),
        store()::openView,
        () -> store().current().revision(),
        store().members()::table,
        (revision, done) -> store().current().compactor().whenFinished(revision, done),
        new LiveStoreInsight(store(), reclaimer),
        inbox::transferLeadership,
        space,
        store().alarms()::raised,
        store().version()::current,
        store().quotas()::rules,
        new JoinProgress(identity(), store(), inbox::status),
        around.events,
        new Reconfiguration(rules, inbox, machine.epochSeconds()),
        watch,
        machine.clock(),
        monitoring,
        new LeaseDependencies(
            leases,
            LeaseDependencies.minTtlSeconds(
                config.timing().heartbeatIntervalMillis(), config.timing().electionTimeoutMillis()),
            machine.random(),
            new HubKeyWatch(watch)),
        auth);
  }

  /**
   * Tells the cluster this member's name and where its clients reach it: call it once they do.
   *
   * @param whenKnown runs when the cluster has agreed on it, which takes a quorum (MB19)
   */
  public void publish(Runnable whenKnown) {
    var self =
        new Member(
            identity().memberId(),
            config.identity().name(),
            List.of(),
            config.listeners().advertiseClientUrls().stream().map(MemberUrl::toString).toList(),
            false,
            identity().incarnation());
    closeStack.add(MemberPublisher.start(inbox, self, whenKnown, around.events, machine.workers()));
  }

  /** Makes what is applied durable, and lets go of everything. */
  @Override
  public void close() {
    closeStack.close();
  }
}
