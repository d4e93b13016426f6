package dev.keelson.server;

import dev.keelson.api.command.Capabilities;
import dev.keelson.raft.LogReader;
import dev.keelson.raft.PeerProgress;
import dev.keelson.server.api.service.AuthDependencies;
import dev.keelson.server.api.service.HubKeyWatch;
import dev.keelson.server.api.service.LeaseDependencies;
import dev.keelson.server.api.service.LiveStoreInsight;
import dev.keelson.server.api.service.Monitoring;
import dev.keelson.server.api.service.Reconfiguration;
import dev.keelson.server.api.service.ServiceDependencies;
import dev.keelson.server.backup.Backups;
import dev.keelson.server.bootstrap.CorruptionWatch;
import dev.keelson.server.bootstrap.JoinProgress;
import dev.keelson.server.bootstrap.MemberPublisher;
import dev.keelson.server.bootstrap.MemberStorage;
import dev.keelson.server.bootstrap.MembershipTasks;
import dev.keelson.server.bootstrap.StartupExecutor;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.cluster.version.Features;
import dev.keelson.server.config.MemberUrl;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.PeerIncarnations;
import dev.keelson.server.health.Condition;
import dev.keelson.server.health.MemberHealth;
import dev.keelson.server.lease.LeaseLoop;
import dev.keelson.server.maintenance.space.SpaceGuard;
import dev.keelson.server.observability.metrics.MetricSources;
import dev.keelson.server.replication.ClusterVersionUpdater;
import dev.keelson.server.replication.FeatureGate;
import dev.keelson.server.replication.LevelObstacles;
import dev.keelson.server.replication.PeerSurvey;
import dev.keelson.server.replication.replica.ReplicaInbox;
import dev.keelson.server.replication.snapshot.IncomingSnapshots;
import dev.keelson.server.replication.transport.MemberTransport;
import dev.keelson.server.replication.transport.PeerListener;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.server.state.watch.WatchHub;
import dev.keelson.server.support.CloseStack;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A member without sockets, as both the server and the simulator run it. Messages of peers go to
 * {@link #router}, and their snapshots to {@link #incoming}.
 */
public final class MemberRuntime implements AutoCloseable {
  private final ServerConfig config;
  private final MemberEnvironment environment;
  private final CloseStack closeStack;
  private final MemberStorage storage;
  private final MemberHealth health = new MemberHealth();
  private final CorruptionWatch corruption;
  private final AuthDependencies auth;
  private final MemberTransport transport;
  private final PeerSurvey survey;
  private final WritePath writePath;
  private final MembershipTasks membership;
  private final BackgroundTasks tasks;

  private MemberRuntime(
      ServerConfig config,
      MemberEnvironment outside,
      MemberStorage storage,
      int replacedStores,
      CloseStack closeStack)
      throws StartException, IOException {
    this.config = config;
    this.corruption = new CorruptionWatch(outside.startup(), storage, health, replacedStores);
    this.environment = outside.with(corruption);
    this.storage = storage;
    this.closeStack = closeStack;
    this.auth = AuthSetup.open(config.auth(), store(), environment);
    closeStack.add(auth.passwords());
    this.transport = environment.network().apply(identity(), storage.peerIncarnations());
    closeStack.add(transport);
    var afterWrites = new CloseStack();
    closeStack.add(afterWrites);
    this.survey = new PeerSurvey(identity().memberId(), store().members()::table, transport);
    this.writePath =
        new WritePath(
            config, environment, storage, transport, health, corruption::doubtsStore, closeStack);
    this.membership =
        new MembershipTasks(
            config, environment.startup(), storage, transport, replica(), closeStack);
    health.watchMembership(membership::waitsFor);
    writePath.start(membership.exclusions());
    closeStack.add(corruption);
    corruption.start(writePath.repairParts());
    membership.start();
    this.tasks =
        new BackgroundTasks(config, environment, storage, writePath, closeStack, afterWrites);
  }

  /**
   * Opens a member's data, and starts replicating.
   *
   * @throws StartException with one line for the operator; nothing is left open then
   */
  public static MemberRuntime open(ServerConfig config, MemberEnvironment environment)
      throws StartException {
    return StartupExecutor.open(
        config,
        environment.startup(),
        (storage, replacedStores) -> {
          var closeStack = new CloseStack();
          closeStack.add(storage);
          try {
            return new MemberRuntime(config, environment, storage, replacedStores, closeStack);
          } catch (IOException | StartException | RuntimeException e) {
            closeStack.close();
            throw e;
          }
        });
  }

  /** Starts all periodic work. Call it once peers can connect. */
  public void startTasks() {
    membership.checks().watchPeers(replica());
    tasks.start(new ClusterVersionUpdater.Support(transport::spokenBy, this::usableCapabilities));
  }

  /**
   * Publishes this member's name and client URLs. Call it once clients can connect.
   *
   * @param whenKnown runs when the cluster has committed them, which takes a quorum (MB19)
   */
  public void publish(Runnable whenKnown) {
    var clientUrls =
        config.listeners().advertiseClientUrls().stream().map(MemberUrl::toString).toList();
    var self =
        new Member(
            identity().memberId(),
            config.identity().name(),
            List.of(),
            clientUrls,
            false,
            identity().incarnation());
    closeStack.add(
        MemberPublisher.start(
            replica(), self, whenKnown, environment.events(), environment.machine().workers()));
  }

  /** Takes the messages of peers. */
  public PeerListener router() {
    return new PeerMessageRouter(
        replica(),
        leases(),
        membership.returning(),
        membership.checks(),
        membership.exclusions(),
        this::unhealthy,
        survey,
        this::snapshotIndex,
        writePath.outgoing());
  }

  /** What the client API needs. */
  public ServiceDependencies services(Monitoring monitoring) {
    var machine = environment.machine();
    var timing = config.timing();
    return new ServiceDependencies(
        identity(),
        new FeatureGate(
            writePath.writes,
            this::usableCapabilities,
            new LevelObstacles(identity().memberId(), store(), transport)),
        store()::openView,
        () -> store().current().revision(),
        store().members()::table,
        (revision, done, failed) ->
            store().current().compactor().whenFinished(revision, done, failed),
        new LiveStoreInsight(store(), tasks.reclaimer),
        replica()::transferLeadership,
        space(),
        store().alarms()::raised,
        store().version()::current,
        store().quotas()::rules,
        new JoinProgress(identity(), store(), replica()::status),
        environment.events(),
        new Reconfiguration(membership.rules(), replica(), this::clusterEpochSeconds),
        watch(),
        machine.clock(),
        monitoring,
        new LeaseDependencies(
            leases(),
            LeaseDependencies.minTtlSeconds(
                timing.heartbeatIntervalMillis(), timing.electionTimeoutMillis()),
            machine.random(),
            new HubKeyWatch(watch()),
            store().standby()::isStandby),
        auth);
  }

  private long snapshotIndex() {
    return doubtsStore() ? 0 : store().current().applied().index();
  }

  /** Why another member must not rely on this one for its rejoin. */
  private Optional<NotReadyReason> unhealthy() {
    boolean lags =
        health.decision().conditions().contains(Condition.STORE_BEHIND)
            || health.decision().progress().isWalStalled()
            || doubtsStore();
    return corruption
        .reason()
        .or(health::notReady)
        .or(() -> lags ? Optional.of(NotReadyReason.Code.CATCHING_UP.with()) : Optional.empty());
  }

  /** What all members support, as far as this member knows. */
  private Capabilities usableCapabilities() {
    var others =
        store().members().table().members().stream()
            .filter(member -> member.id() != identity().memberId())
            .map(member -> transport.capabilitiesOf(member.id()))
            .toList();
    return store().version().current().usable(Features.OWN, others);
  }

  public ServerIdentity identity() {
    return storage.identity();
  }

  public LiveStore store() {
    return storage.store();
  }

  public Path storeDirectory() {
    return storage.state().live();
  }

  /** Whether a read of the store has failed, which is neither refuted nor repaired yet. */
  public boolean doubtsStore() {
    return corruption.doubtsStore();
  }

  public PeerIncarnations peerIncarnations() {
    return storage.peerIncarnations();
  }

  /** All appended entries, durable or not. Only for the replica's thread. */
  public LogReader log() {
    return storage.wal();
  }

  /** How far the followers are, if this member leads. Only for the replica's thread. */
  public List<PeerProgress> progress() {
    return writePath.node.progress();
  }

  /** The time that most members agree on. */
  long clusterEpochSeconds() {
    return writePath.writes.epochSeconds();
  }

  public ReplicaInbox replica() {
    return writePath.inbox;
  }

  public LeaseLoop leases() {
    return writePath.leases;
  }

  public WatchHub watch() {
    return writePath.watch;
  }

  public SpaceGuard space() {
    return writePath.space;
  }

  public IncomingSnapshots incoming() {
    return writePath.incoming;
  }

  public MetricSources.Stages stages() {
    return writePath.stages();
  }

  PeerSurvey survey() {
    return survey;
  }

  CorruptionWatch corruption() {
    return corruption;
  }

  MembershipTasks membership() {
    return membership;
  }

  BackgroundTasks tasks() {
    return tasks;
  }

  /** Call it before the leadership is transferred. */
  void beginShutdown() {
    tasks.backups.ifPresent(Backups::beginShutdown);
  }

  /** Makes the applied entries durable, and releases everything. */
  @Override
  public void close() {
    closeStack.close();
  }
}
