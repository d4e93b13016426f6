package dev.keelson.server.bootstrap;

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
import dev.keelson.server.bootstrap.StartupPlan.Restart;
import dev.keelson.server.bootstrap.StartupPlan.StartRestored;
import dev.keelson.server.bootstrap.StartupPlan.Updates;
import dev.keelson.server.bootstrap.restore.EtcdTakeover;
import dev.keelson.server.bootstrap.restore.MemberWriter;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.NotReadyReason;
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
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the planner's decisions until the member's data is open. */
public final class StartupExecutor {
  private static final Logger log = LoggerFactory.getLogger(StartupExecutor.class);

  /** The longest sequence is an import, a forced new cluster and a restart. */
  private static final int MAX_DECISIONS = 8;

  private final ServerConfig config;
  private final StartupContext context;
  private final CloseStack held;
  private final StartupObserver observer;
  private final boolean homeExisted;
  private final DataDirectory directory;

  private StartupExecutor(ServerConfig config, StartupContext context, CloseStack held)
      throws IOException {
    this.config = config;
    this.context = context;
    this.held = held;
    this.observer = new StartupObserver(config, context, held);
    this.directory = observer.directory();
    this.homeExisted = context.disk().exists(directory.home());
    if (observer.state() instanceof Empty) {
      observer.lockHome(); // reports a second process or a missing permission before any wait
    }
  }

  /**
   * Opens a member's data, or creates it.
   *
   * @throws StartException with one line for the operator
   */
  public static MemberStorage open(ServerConfig config, StartupContext context)
      throws StartException {
    var held = new CloseStack();
    try {
      for (int decisions = 0; decisions < MAX_DECISIONS; decisions++) {
        var opened = new StartupExecutor(config, context, held).run(decisions == 0);
        if (opened.isPresent()) {
          return opened.get();
        }
        held.close();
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
  private Optional<MemberStorage> run(boolean isFirstRead) throws IOException, StartException {
    if (observer.state() instanceof MemberData || observer.state() instanceof Empty) {
      new DataPermissions(directory).restrict(); // also if the start then waits or fails
    }
    var planned = observer.decide();
    if (isFirstRead && (planned instanceof Repair || RepairPlanner.waits(planned))) {
      log.warn("reading {} again, because it seems to be corrupt", directory.root());
      return Optional.empty(); // one wrong read must not cost the cluster a copy of its data
    }
    var decision = awaitRepair(planned);
    try {
      return act(decision);
    } catch (EngineException e) {
      if (!(decision instanceof Restart) || !recordCorruption(directory, e)) {
        throw e;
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

  /** Returns whether the failure is new corruption, for which the start must be planned again. */
  public static boolean recordCorruption(DataDirectory directory, EngineException failure) {
    try {
      var known = CorruptionMarker.read(directory.disk(), directory.home());
      if (!StorageError.of(failure).isBadFile()
          || known.filter(CorruptionMarker::hasStopped).isPresent()) {
        return false;
      }
      new CorruptionMarker(String.valueOf(failure.getMessage()), true).write(directory);
      return true;
    } catch (IOException e) {
      failure.addSuppressed(e);
      return false;
    }
  }

  /** A member may have no supervisor that would start it again. */
  private Decision awaitRepair(Decision first) throws IOException, StartException {
    if (!RepairPlanner.waits(first)) {
      return first;
    }
    try (var waiting = new CloseStack()) {
      var probes =
          context
              .lookup()
              .beginWait(
                  config, NotReadyReason.Code.CORRUPT.with(directory.root().toAbsolutePath()));
      probes.ifPresent(waiting::add);
      var decision = first;
      String reported = "";
      while (probes.isPresent() && RepairPlanner.waits(decision)) {
        String reason = String.valueOf(((Refuse) decision).exception().getMessage());
        if (!reason.equals(reported)) {
          log.error(
              "waiting to repair this member automatically: {}. {}",
              reason.replace(Refusal.REPLACE_MEMBER, ""),
              NotReadyReason.Code.CORRUPT.advice().orElseThrow());
          reported = reason;
        }
        context.lookup().rest(Duration.ofSeconds(1));
        context.disk().verifyPins();
        decision = observer.decideAgain();
      }
      return decision;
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
      case Repair(String cause, var next) -> {
        log.error("repairing this member from its peers: {}; check its disk", cause);
        new CorruptionMarker(cause, true).write(directory);
        return act(new MoveAside(next));
      }
      case MoveAside(var next) -> {
        held.close();
        directory.moveAside();
        var emptied = new StartupExecutor(config, context, held);
        return emptied.observer.state() instanceof Empty ? emptied.act(next) : Optional.empty();
      }
      case CreateStore(var cluster) -> {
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
    if (((MemberData) observer.state()).corruption().isPresent()
        && observer.verifyStore().isEmpty()) {
      log.warn(
          "the data that failed a read in an earlier run has passed verification; check the disk");
      CorruptionMarker.clear(directory);
    }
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
    try (var wal = data.log().orElseThrow().openForWriting()) {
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
