package dev.keelson.server;

import static java.util.Objects.requireNonNull;

import dev.keelson.raft.Consensus;
import dev.keelson.raft.RaftConfig;
import dev.keelson.raft.RestoredState;
import dev.keelson.raft.SnapshotDescriptor;
import dev.keelson.server.bootstrap.CorruptionWatch;
import dev.keelson.server.bootstrap.DivergenceReporter;
import dev.keelson.server.bootstrap.MemberStorage;
import dev.keelson.server.bootstrap.StoreRepair;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.health.MemberHealth;
import dev.keelson.server.lease.LeaseLoop;
import dev.keelson.server.maintenance.space.DiskSpace;
import dev.keelson.server.maintenance.space.QuotaRule;
import dev.keelson.server.maintenance.space.SpaceGuard;
import dev.keelson.server.observability.metrics.MetricSources;
import dev.keelson.server.replication.TimestampingReplica;
import dev.keelson.server.replication.replica.ApplyStage;
import dev.keelson.server.replication.replica.DurabilityGate;
import dev.keelson.server.replication.replica.LogRetention;
import dev.keelson.server.replication.replica.MemberFailure;
import dev.keelson.server.replication.replica.PendingProposals;
import dev.keelson.server.replication.replica.ReplicaInbox;
import dev.keelson.server.replication.replica.ReplicaLimits;
import dev.keelson.server.replication.replica.ReplicaLoop;
import dev.keelson.server.replication.replica.ReportingLog;
import dev.keelson.server.replication.replica.WalStage;
import dev.keelson.server.replication.snapshot.IncomingSnapshots;
import dev.keelson.server.replication.snapshot.OutgoingSnapshots;
import dev.keelson.server.replication.transport.MemberTransport;
import dev.keelson.server.state.apply.FlushLoop;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.server.state.apply.StateComparison;
import dev.keelson.server.state.watch.StoreHistory;
import dev.keelson.server.state.watch.WatchHub;
import dev.keelson.server.state.watch.WatchWorkers;
import dev.keelson.server.support.CloseStack;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the stages that a write passes: Raft, the WAL, apply, leases, watches and flushes. */
final class WritePath {
  private static final Logger log = LoggerFactory.getLogger(WritePath.class);

  final Consensus node;
  final IncomingSnapshots incoming;
  final WatchHub watch;
  final ReplicaInbox inbox;
  final TimestampingReplica writes;
  final SpaceGuard space;
  final LeaseLoop leases;

  private final ServerConfig config;
  private final MemberEnvironment environment;
  private final Machine machine;
  private final MemberStorage storage;
  private final LiveStore store;
  private final MemberTransport transport;
  private final CloseStack closeStack;
  private final long self;
  private final PendingProposals pending;
  private final long walDiskBytes;
  private final AtomicLong walTrimmedTo = new AtomicLong();

  private MetricSources.@Nullable Stages stages;
  private @Nullable OutgoingSnapshots outgoing;

  WritePath(
      ServerConfig config,
      MemberEnvironment environment,
      MemberStorage storage,
      MemberTransport transport,
      MemberHealth health,
      BooleanSupplier doubtsStore,
      CloseStack closeStack)
      throws StartException {
    this.config = config;
    this.environment = environment;
    this.machine = environment.machine();
    this.storage = storage;
    this.store = storage.store();
    this.transport = transport;
    this.closeStack = closeStack;
    this.self = storage.identity().memberId();
    this.node = restoreRaft();
    this.incoming =
        new IncomingSnapshots(
            store,
            machine.tuning().store(),
            machine.disk(),
            storage.state(),
            machine.engines(),
            storage.installMarker());
    this.watch = startWatches();
    var limits =
        ReplicaLimits.of(
                config.timing().heartbeatIntervalMillis(), config.timing().electionTimeoutMillis())
            .withShedding(config.membership().shedClients());
    this.pending = new PendingProposals(limits.maxPendingProposals(), machine.clock());
    this.inbox =
        new ReplicaInbox(
            transport.worker("keelson-replica", machine.workers()),
            node.status(),
            limits,
            pending,
            new DurabilityGate(transport),
            health,
            machine.clock(),
            machine.random().nextLong());
    this.writes =
        new TimestampingReplica(inbox, machine.epochMillis(), store.members()::table, transport);
    var volumes = volumes();
    this.walDiskBytes = volumes.getLast().totalBytes();
    this.space = spaceGuard(volumes.getFirst().totalBytes(), doubtsStore);
    this.leases = leaseLoop(limits);
  }

  private Consensus restoreRaft() {
    int electionTicks =
        config.timing().electionTimeoutMillis() / config.timing().heartbeatIntervalMillis();
    var raftConfig =
        RaftConfig.defaults(self, electionTicks, 1)
            .withWaitingBytes(machine.tuning().waitingEntryBytes());
    var applied = store.current().applied();
    var base = new SnapshotDescriptor(applied, store.members().configuration());
    var state = new RestoredState(storage.wal().hardState(), base, applied.index());
    var entries = new ReportingLog(storage.wal(), environment.failureOf(CorruptionWatch.WAL_READ));
    return environment.consensus().restore(raftConfig, state, entries, machine.random());
  }

  private WatchHub startWatches() {
    var workers =
        new WatchWorkers(
            new StoreHistory(store),
            machine.tuning().watch(),
            machine.clock(),
            machine.random().nextLong(),
            config.timing().watchProgressMillis(),
            environment.events()::memberFailed,
            machine.workers());
    closeStack.add(workers);
    store.listen(workers.hub());
    return workers.hub();
  }

  /** The first holds the store, and the last the WAL. */
  private List<DiskSpace.Volume> volumes() throws StartException {
    try {
      return machine.space().volumes();
    } catch (IOException e) {
      throw new StartException("failed to determine the disk size: " + e, e);
    }
  }

  private SpaceGuard spaceGuard(long diskBytes, BooleanSupplier doubtsStore) {
    long configured = config.limits().quotaBackendBytes();
    var rule = QuotaRule.of(configured, diskBytes);
    if (configured == 0 && diskBytes == 0) {
      log.warn(
          "failed to determine the size of the file system of {}, so no storage quota applies; set"
              + " one with --quota-backend-bytes",
          config.identity().dataDir());
    } else {
      log.info("storage quota bytes={} disk={}", rule.reportedBytes(), diskBytes);
    }
    var health = inbox.memberHealth();
    LongSupplier stored =
        () -> doubtsStore.getAsBoolean() && !countsInDoubt() ? 0 : store.current().storedBytes();
    return new SpaceGuard(
        self, rule, stored, store.alarms()::raised, inbox, health, this::speaksFor);
  }

  /**
   * After a failed read, a member may count data that it cannot free, and its alarm would stop all
   * writes. So its peers enforce the quota, and the only member does while its compactions finish.
   */
  private boolean countsInDoubt() {
    var compactor = store.current().compactor();
    return store.members().table().members().size() == 1
        && compactor.finishedRevision() >= compactor.scheduledRevision();
  }

  /** Whether this member leads, and that one was removed or is not connected. */
  private boolean speaksFor(long member) {
    var table = store.members().table();
    boolean isAway =
        table.find(member).isPresent() && !transport.isConnected(member, Duration.ZERO);
    return member != self && inbox.status().isLeader() && (isAway || table.isRemoved(member));
  }

  private LeaseLoop leaseLoop(ReplicaLimits limits) {
    long electionNanos = limits.tickNanos() * limits.electionTicks();
    var timing =
        new LeaseLoop.Timing(
            machine.clock(),
            limits.requestTimeoutNanos(),
            electionNanos,
            config.timing().leaseCheckpointNanos());
    var loop =
        new LeaseLoop(
            store.current(),
            writes,
            transport,
            timing,
            environment.events(),
            machine.random().nextLong(),
            environment.worker("keelson-lease"));
    loop.holdWhile(store.standby()::isStandby);
    return loop;
  }

  /**
   * Starts the threads, and hands the WAL over to them.
   *
   * @param replicaFailure handles the failures of the replica's thread
   */
  void start(MemberFailure replicaFailure) {
    var events = environment.events();
    var flushLoop = flushLoop();
    closeStack.add(flushLoop);
    closeStack.add(leases);
    var comparison =
        new StateComparison(
            self, store.members()::table, new DivergenceReporter(inbox, storage.directory()));
    var apply =
        new ApplyStage(
            store,
            inbox,
            flushLoop,
            space,
            leases,
            comparison,
            incoming,
            events,
            machine.clock(),
            environment.worker("keelson-apply"),
            config.warnings().applyNanos());
    closeStack.add(apply);
    var wal =
        new WalStage(
            storage.takeWal(),
            inbox,
            storage.installMarker()::clear,
            events,
            machine.clock(),
            machine.workers());
    closeStack.add(
        () -> {
          wal.close();
          if (wal.isSynced()) {
            apply.walCompleted();
          }
        });
    outgoing =
        new OutgoingSnapshots(
            store,
            machine.disk(),
            storage.state(),
            machine.engines(),
            copy -> MemberRegister.load(copy).orElseThrow().configuration(),
            transport,
            inbox,
            events,
            environment.worker(OutgoingSnapshots.WORKER));
    closeStack.add(outgoing);
    var retention =
        LogRetention.on(
                walDiskBytes,
                config.timing().snapshotCatchupEntries(),
                machine.tuning().maxLaggingBytes())
            .trimmedBy(walTrimmedTo::get);
    var loop =
        new ReplicaLoop(node, inbox, wal, apply, outgoing, transport, retention, replicaFailure);
    closeStack.add(loop);
    stages = new MetricSources.Stages(inbox, pending, loop, wal, apply, flushLoop);
    flushLoop.start();
    leases.start();
    loop.start();
  }

  private FlushLoop flushLoop() {
    var tuning = machine.tuning();
    return new FlushLoop(
        store,
        new FlushLoop.Limits(
            tuning.flushBytes(), config.timing().snapshotCount(), tuning.flushAgeNanos()),
        index -> {
          inbox.flushed(index);
          incoming.flushedTo(index);
        },
        environment.failureOf(FlushLoop.WORKER)::accept,
        machine.clock(),
        environment.worker(FlushLoop.WORKER));
  }

  /** Releases the WAL up to this index, including the entries kept for slow followers. */
  void trimWal(long flushedIndex) {
    walTrimmedTo.set(flushedIndex);
    inbox.flushed(flushedIndex);
  }

  OutgoingSnapshots outgoing() {
    return requireNonNull(outgoing, "the stages are not started yet");
  }

  StoreRepair.Parts repairParts() {
    return new StoreRepair.Parts(inbox, stages().apply(), incoming, space.reportedBytes());
  }

  MetricSources.Stages stages() {
    return requireNonNull(stages, "the stages are not started yet");
  }
}
