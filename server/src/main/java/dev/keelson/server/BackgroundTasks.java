package dev.keelson.server;

import dev.keelson.server.backup.Backups;
import dev.keelson.server.bootstrap.CorruptionWatch;
import dev.keelson.server.bootstrap.MemberStorage;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.maintenance.compaction.AutoCompactor;
import dev.keelson.server.maintenance.scrub.Scrub;
import dev.keelson.server.maintenance.space.DiskWatch;
import dev.keelson.server.maintenance.space.SpaceReclaimer;
import dev.keelson.server.maintenance.usage.SpaceScan;
import dev.keelson.server.replication.ClusterVersionUpdater;
import dev.keelson.server.replication.DowngradeNotice;
import dev.keelson.server.replication.QuotaCountProposer;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.server.support.CloseStack;
import java.util.Optional;

/** The periodic maintenance of a member. The server and the simulator both start it from here. */
final class BackgroundTasks {
  private static final String DISK = "keelson-disk";
  private static final String SCRUB = "keelson-scrub";

  final SpaceReclaimer reclaimer;
  final SpaceScan usage;
  final Scrub scrub;
  final Optional<Backups> backups;

  private final ServerConfig config;
  private final MemberEnvironment environment;
  private final Machine machine;
  private final MemberStorage storage;
  private final LiveStore store;
  private final WritePath writePath;
  private final CloseStack closeStack;
  private final CloseStack afterWrites;

  /**
   * Creates the tasks that have metrics or take requests, and starts none.
   *
   * @param afterWrites is closed once the last entry is applied, while the store is still open and
   *     the peers still report their time
   */
  BackgroundTasks(
      ServerConfig config,
      MemberEnvironment environment,
      MemberStorage storage,
      WritePath writePath,
      CloseStack closeStack,
      CloseStack afterWrites)
      throws StartException {
    this.config = config;
    this.environment = environment;
    this.machine = environment.machine();
    this.storage = storage;
    this.store = storage.store();
    this.writePath = writePath;
    this.closeStack = closeStack;
    this.afterWrites = afterWrites;
    this.reclaimer =
        new SpaceReclaimer(
            store,
            machine.space(),
            writePath::trimWal,
            writePath.inbox.memberHealth()::isCorrupt,
            machine.clock());
    this.usage =
        new SpaceScan(
            store,
            writePath.space::reportedBytes,
            machine.clock(),
            environment.failureOf(SpaceScan.WORKER));
    var pace = config.resources().scrub();
    this.scrub =
        new Scrub(
            store,
            storage.wal()::audit,
            new Scrub.Pace(pace.intervalNanos(), pace.bytesPerSecond()),
            machine.clock(),
            machine.random(),
            new Scrub.Findings(
                environment.failureOf(CorruptionWatch.WAL_READ), environment.failureOf(SCRUB)),
            environment.worker(SCRUB));
    this.backups = MemberBackups.open(config, environment, storage, writePath.writes);
  }

  void start(ClusterVersionUpdater.Support support) {
    var replica = writePath.inbox;
    var events = environment.events();
    own(new DiskWatch(
            machine.space(),
            machine.disk(),
            writePath.space,
            environment.failureOf(DISK),
            environment.worker(DISK)))
        .start();
    own(reclaimer)
        .start(
            environment.worker(SpaceReclaimer.WORKER),
            environment.failureOf(SpaceReclaimer.WORKER));
    closeStack.add(
        AutoCompactor.start(
            config.autoCompaction(),
            replica,
            () -> store.current().revision(),
            machine.clock(),
            environment.failureOf("keelson-autocompact"),
            machine.workers()));
    var version = DowngradeNotice.logging(store.version()::current, storage.directory());
    var versionWorker = environment.worker(ClusterVersionUpdater.WORKER);
    own(new ClusterVersionUpdater(
            storage.identity().memberId(),
            store.members()::table,
            version,
            support,
            replica,
            events,
            versionWorker))
        .start();
    closeStack.add(
        QuotaCountProposer.start(
            store.quotas(), machine.tuning().quotaStepKeys(), replica, events, machine.workers()));
    own(environment.worker(SpaceScan.WORKER)).start(usage);
    own(scrub).start();
    backups.ifPresent(afterWrites::add);
    backups.ifPresent(Backups::start);
  }

  /** Closes the task with the member. */
  private <T extends AutoCloseable> T own(T task) {
    closeStack.add(task);
    return task;
  }
}
