package dev.keelson.server.bootstrap;

import static java.util.Objects.requireNonNull;

import dev.keelson.raft.UnreadableEntries;
import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.StartupPlan.Bootstrap;
import dev.keelson.server.bootstrap.StartupPlan.CreateStore;
import dev.keelson.server.bootstrap.StartupPlan.Decision;
import dev.keelson.server.bootstrap.StartupPlan.FinishImport;
import dev.keelson.server.bootstrap.StartupPlan.ForceNewCluster;
import dev.keelson.server.bootstrap.StartupPlan.ImportEtcd;
import dev.keelson.server.bootstrap.StartupPlan.Join;
import dev.keelson.server.bootstrap.StartupPlan.MoveAside;
import dev.keelson.server.bootstrap.StartupPlan.Refuse;
import dev.keelson.server.bootstrap.StartupPlan.Rejoin;
import dev.keelson.server.bootstrap.StartupPlan.Repair;
import dev.keelson.server.bootstrap.StartupPlan.ReplaceStore;
import dev.keelson.server.bootstrap.StartupPlan.Restart;
import dev.keelson.server.bootstrap.StartupPlan.StartRestored;
import dev.keelson.server.bootstrap.StartupPlan.Updates;
import dev.keelson.server.bootstrap.restore.EtcdTakeover;
import dev.keelson.server.bootstrap.restore.MemberWriter;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.CorruptionMarker;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.DataPermissions;
import dev.keelson.server.datadir.DirectoryState.Empty;
import dev.keelson.server.datadir.DirectoryState.MemberData;
import dev.keelson.server.datadir.Exclusion;
import dev.keelson.server.datadir.LatestState;
import dev.keelson.server.datadir.MemberFile;
import dev.keelson.server.datadir.OfflineChange;
import dev.keelson.server.datadir.PartialDirectory;
import dev.keelson.server.datadir.PreviousIdentity;
import dev.keelson.server.datadir.RejoinMarker;
import dev.keelson.server.health.StorageError;
import dev.keelson.server.support.CloseStack;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the planner's decisions until the member's data is open. */
public final class StartupExecutor {
  private static final Logger log = LoggerFactory.getLogger(StartupExecutor.class);

  /** More than an import, a forced new cluster, a repair and a restart need. Waits do not count. */
  private static final int MAX_DECISIONS = 12;

  private final ServerConfig config;
  private final StartupContext context;
  private final CloseStack held;
  private final StartupRepair repair;
  private final StartupObserver observer;
  private final boolean homeExisted;
  private final DataDirectory directory;

  /** Starts a member on its open data. */
  @FunctionalInterface
  public interface Starter<T> {
    /**
     * Takes ownership of the data.
     *
     * @param replacedStores the number of repairs during this start
     */
    T start(MemberStorage storage, int replacedStores) throws IOException, StartException;
  }

  private StartupExecutor(
      ServerConfig config, StartupContext context, CloseStack held, StartupRepair repair)
      throws IOException {
    this.repair = repair;
    this.config = config;
    this.context = context;
    this.held = held;
    this.observer = new StartupObserver(config, context, held);
    this.directory = observer.directory();
    this.homeExisted = context.disk().exists(directory.home());
    if (observer.state() instanceof Empty) {
      observer.lockHome(); // reports a second process or a missing permission before any wait
      directory.finishMove();
    }
  }

  /**
   * Opens a member's data, or creates it.
   *
   * @throws StartException with one line for the operator
   */
  public static MemberStorage open(ServerConfig config, StartupContext context)
      throws StartException {
    return open(config, context, (storage, unused) -> storage);
  }

  /** The same, and repairs the store if the starter fails to read it. */
  public static <T> T open(ServerConfig config, StartupContext context, Starter<T> starter)
      throws StartException {
    var held = new CloseStack();
    try (var repair = new StartupRepair(config, context)) {
      for (int left = MAX_DECISIONS; left > 0; ) {
        int waits = repair.waits();
        var started = new StartupExecutor(config, context, held, repair).run(starter);
        if (started.isPresent()) {
          return started.get();
        }
        held.close();
        left = repair.waits() > waits ? MAX_DECISIONS : left - 1;
      }
      throw new StartException(config.identity().dataDir() + " keeps changing during the start");
    } catch (IOException | UncheckedIOException | EngineException e) {
      held.close();
      Path root = config.identity().dataDir();
      // Without a quorum, the usual advice to replace the member cannot be followed.
      throw e instanceof EngineException && config.membership().forceNewCluster()
          ? Refusal.CANNOT_FORCE
              .because("cannot use %s: %s", root, String.valueOf(e.getMessage()))
              .exception()
          : Refusal.of(e, root).exception();
    } catch (RuntimeException | StartException e) {
      held.close();
      throw e;
    }
  }

  /** Returns empty if the directory must be read and planned for again. */
  private <T> Optional<T> run(Starter<T> starter) throws IOException, StartException {
    if (observer.state() instanceof MemberData || observer.state() instanceof Empty) {
      new DataPermissions(directory).restrict(); // also if the start then waits or fails
    }
    var decision = observer.decide(repair);
    if (repair.mustReadAgain(decision)) {
      return Optional.empty();
    }
    if (RepairPlanner.waits(decision)) {
      repair.await((Refuse) decision);
      return Optional.empty();
    }
    try {
      var opened = act(decision);
      return opened.isPresent()
          ? Optional.of(starter.start(opened.get(), repair.replacedStores()))
          : Optional.empty();
    } catch (EngineException e) {
      boolean usedStore = decision instanceof Restart || decision instanceof StartRestored;
      if (!usedStore || !StorageError.of(e).isBadFile()) {
        throw e;
      }
      repair.storeFailed(e);
      return Optional.empty();
    } catch (UnreadableEntries e) {
      if (!repair.mustReadAgain()) {
        throw (UncheckedIOException) requireNonNull(e.getCause());
      }
      return Optional.empty();
    } catch (StartException e) {
      // A directory that the operator made may be a link to a volume. Only a restore needs it gone.
      boolean advisesRestore =
          decision instanceof Refuse(var reason, var unused) && reason == Refusal.BACKUPS_EXIST;
      if (observer.state() instanceof Empty && (!homeExisted || advisesRestore)) {
        directory.deleteIfOnlyLocked();
      }
      throw e;
    }
  }

  private Optional<MemberStorage> act(Decision decision) throws IOException, StartException {
    switch (decision) {
      case Bootstrap(var cluster, long id) -> {
        return create(cluster, id, Optional.empty());
      }
      case Join(var cluster, long id) -> {
        return create(cluster, id, Optional.empty());
      }
      case Rejoin(var cluster, var previous) -> {
        long id =
            Lineage.next(previous.ids().getFirst(), previous.voted(), context.random().nextLong());
        return create(cluster, id, Optional.of(previous));
      }
      case Restart(var updates) -> {
        return restart(updates);
      }
      case StartRestored(var updates) -> {
        return restart(updates);
      }
      case ReplaceStore plan -> repair.replaceStore(directory, (MemberData) observer.state(), plan);
      case Repair(String cause, var next) -> {
        log.error("rejoining under a new ID: {}; check the disk", cause);
        CorruptionMarker.write(directory, cause);
        return act(new MoveAside(next));
      }
      case MoveAside(var next) -> {
        held.close();
        directory.moveAside();
        var emptied = new StartupExecutor(config, context, held, repair);
        return emptied.observer.state() instanceof Empty ? emptied.act(next) : Optional.empty();
      }
      case CreateStore(var cluster) -> {
        log.warn("{} has no store: creating it from the WAL", directory.root());
        directory.recordForced(config.membership().forceNewCluster(), false);
        MemberWriter.writeEmpty(context.storage(), directory.home(), cluster.atBirth());
      }
      case ImportEtcd() ->
          EtcdTakeover.run(context.storage(), config, context.lookup().importPeers(config));
      case FinishImport() -> PartialDirectory.finishReplacement(context.disk(), directory.root());
      case ForceNewCluster(var latest) -> force(latest);
      case Refuse(var unused, var exception) -> throw exception;
    }
    return Optional.empty();
  }

  private Optional<MemberStorage> create(
      MemberTable cluster, long id, Optional<PreviousIdentity> previous) throws IOException {
    if (config.membership().forceNewCluster()) {
      log.warn("--force-new-cluster has no effect: {} holds no data", directory.root());
    }
    observer.lockWal();
    var marker = new RejoinMarker(context.disk(), directory.home());
    if (previous.isPresent()) {
      marker.write(previous.get());
      marker.writePeerUrls(cluster.peerUrls());
    } else {
      marker.clear(); // left by an interrupted start
    }
    var identity = new ServerIdentity(cluster.clusterId(), id, context.random().nextLong() | 1);
    var file = new MemberFile(identity, config.identity().name());
    file.write(context.disk(), directory.home());
    // Otherwise the next start with the same flags would remove all other members.
    directory.recordForced(config.membership().forceNewCluster(), false);
    return Optional.of(
        new MemberStorage(
            config,
            context,
            directory,
            file,
            Optional.of(cluster.atBirth()),
            Optional.empty(),
            held));
  }

  private Optional<MemberStorage> restart(Updates updates) throws IOException {
    var file = memberFile();
    var data = observer.data().orElseThrow();
    // Before the WAL is opened for writing.
    var latest =
        updates.peerUrls().isPresent() ? Optional.of(data.latest()) : Optional.<LatestState>empty();
    observer.lockWal();
    var storage =
        new MemberStorage(config, context, directory, file, Optional.empty(), data.log(), held);
    logIgnoredFlags(storage.store().members().table(), updates);
    directory.recordForced(config.membership().forceNewCluster(), true);

    if (updates.deletesExclusion()) {
      Exclusion.clear(context.disk(), directory.home());
    }
    if (latest.isPresent()) {
      long id = file.identity().memberId();
      var urls = updates.peerUrls().orElseThrow();
      var former = latest.get().members().find(id).orElseThrow().peerUrls();
      log.info("updating the peer URLs of the only member from={} to={}", former, urls);
      OfflineChange.updatePeerUrls(
          storage.wal(),
          latest.get().configuration(),
          id,
          urls,
          config.membership().forceNewCluster());
    }
    if (updates.renames()) {
      log.info("renaming member from={} to={}", file.name(), config.identity().name());
      new MemberFile(file.identity(), config.identity().name())
          .write(context.disk(), directory.home());
    }
    return Optional.of(storage);
  }

  /** An operator who corrects the flags may expect that this changes something. */
  private void logIgnoredFlags(MemberTable members, Updates updates) {
    var unknown =
        new PeerUrlFlags(config)
            .others().stream().filter(url -> !members.peerUrls().contains(url)).toList();
    if (!unknown.isEmpty()) {
      log.info(
          "ignoring --initial-cluster because this member already has data; the cluster has no"
              + " member at {}",
          String.join(",", unknown));
    }
    if (!updates.ignoredPeers().isEmpty()) {
      log.warn(
          "starting a single-member cluster, although --initial-cluster also lists {}: the data"
              + " directory has no other members. Do not start them with their old data; add them"
              + " with 'member add', or restore every member with the same --initial-cluster",
          String.join(",", updates.ignoredPeers()));
    }
    if (config.membership().forceNewCluster()) {
      log.warn("--force-new-cluster has been applied: remove the flag before you add members");
    }
  }

  private void force(LatestState latest) throws IOException {
    long id = memberFile().identity().memberId();
    var data = observer.data().orElseThrow();
    log.warn(
        "--force-new-cluster: continuing as a single-member cluster term={} index={}: writes that"
            + " only other members hold are lost; permanently removed: {}",
        data.last().term(),
        data.last().index(),
        StartupPlanner.names(latest.others(id)));
    try (var wal = data.log().orElseThrow().openForWriting(data.summary().applied())) {
      if (data.isAhead()) {
        wal.resetTo(data.last());
      }
      OfflineChange.removeOthers(wal, wal.hardState().term() + 1, latest.configuration(), id, 0);
    }
  }

  private MemberFile memberFile() {
    return ((MemberData) observer.state()).file();
  }
}
