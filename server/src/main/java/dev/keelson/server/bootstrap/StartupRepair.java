package dev.keelson.server.bootstrap;

import dev.keelson.raft.LogPosition;
import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.StartupPlan.Decision;
import dev.keelson.server.bootstrap.StartupPlan.Refuse;
import dev.keelson.server.bootstrap.StartupPlan.ReplaceStore;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.CorruptionMarker;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.DirectoryState.MemberData;
import dev.keelson.server.datadir.InstallMarker;
import dev.keelson.server.support.CloseStack;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.snapshot.ReceivedSnapshot;
import dev.keelson.storage.snapshot.SnapshotInstaller;
import dev.keelson.storage.snapshot.StateDirectory;
import dev.keelson.storage.wal.StoppedLog;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs data on which a member cannot start. It outlasts the attempts of one start, each of which
 * reads the disk again.
 */
final class StartupRepair implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(StartupRepair.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

  private final ServerConfig config;
  private final StartupContext context;
  private final CloseStack probes = new CloseStack();
  private @Nullable StoreFetcher fetcher;
  private @Nullable EngineException storeFailure;
  private OptionalLong firstReadErrorNanos = OptionalLong.empty();
  private boolean hasReadError;
  private boolean hasFailedBefore;
  private Duration fetchBackoff = Duration.ZERO;
  private boolean mayWait;
  private String reported = "";
  private int waits;
  private int replacedStores;

  StartupRepair(ServerConfig config, StartupContext context) {
    this.config = config;
    this.context = context;
  }

  /** Whether the decision follows from one failed read, and so must be made again. */
  boolean mustReadAgain(Decision decision) {
    firstReadErrorNanos = hasReadError ? firstReadErrorNanos : OptionalLong.empty();
    hasReadError = false;
    boolean isFailure =
        decision instanceof StartupPlan.Repair
            || decision instanceof ReplaceStore
            || RepairPlanner.waits(decision)
            || (decision instanceof Refuse refused && refused.reason() == Refusal.CORRUPT);
    return isFailure && mustReadAgain();
  }

  /** The same after a read has failed. */
  boolean mustReadAgain() {
    if (hasFailedBefore) {
      return false;
    }
    log.warn("reading {} again, because it seems to be corrupt", config.identity().dataDir());
    hasFailedBefore = true;
    return true;
  }

  /** Only opening the store for use has found a bad file. The next attempt plans with that. */
  void storeFailed(EngineException cause) {
    storeFailure = cause;
  }

  Optional<EngineException> takeStoreFailure() {
    var taken = Optional.ofNullable(storeFailure);
    storeFailure = null;
    return taken;
  }

  Duration readErrorAge() {
    long now = context.clock().nanoTime();
    hasReadError = true;
    firstReadErrorNanos = OptionalLong.of(firstReadErrorNanos.orElse(now));
    return Duration.ofNanos(now - firstReadErrorNanos.getAsLong());
  }

  /** The number of pauses so far. */
  int waits() {
    return waits;
  }

  int replacedStores() {
    return replacedStores;
  }

  /** Pauses before the next attempt, because a member may have no supervisor that restarts it. */
  void await(Refuse refusal) throws IOException, StartException {
    if (!serveProbes()) {
      throw refusal.exception();
    }
    String reason = String.valueOf(refusal.exception().getMessage());
    if (!reason.equals(reported)) {
      log.error(
          "waiting to repair this member automatically: {}. {}",
          reason.replace(Refusal.REPLACE_MEMBER, ""),
          NotReadyReason.Code.CORRUPT.advice().orElseThrow());
      reported = reason;
    }
    waits++;
    context.lookup().rest(PAUSE);
    context.disk().verifyPins();
  }

  private boolean serveProbes() throws IOException {
    if (!mayWait) {
      var reason = NotReadyReason.Code.CORRUPT.with(config.identity().dataDir().toAbsolutePath());
      var port = context.lookup().beginWait(config, reason);
      port.ifPresent(probes::add);
      mayWait = port.isPresent();
    }
    return mayWait;
  }

  /** Installs a peer's store, or pauses. A crash leaves the old store, or the new one. */
  void replaceStore(DataDirectory directory, MemberData member, ReplaceStore plan)
      throws IOException, StartException {
    var unused = serveProbes();
    var disk = context.disk();
    var state = StateDirectory.openForRepair(disk, directory.store());
    fetcher = fetcher == null ? new StoreFetcher(context, directory) : fetcher;
    ReceivedSnapshot fetched;
    try {
      fetched = fetcher.fetch(member.file().identity(), state, plan.sources(), () -> true);
      prepareWal(directory, member, fetched.manifest().descriptor().position());
    } catch (IOException e) {
      await(
          Refusal.CANNOT_REPAIR_YET.because(
              "%s; %s", plan.cause(), String.valueOf(e.getMessage())));
      context.lookup().rest(fetchBackoff); // each attempt costs the peer a read of its store
      fetchBackoff =
          Collections.min(List.of(fetchBackoff.multipliedBy(2).plus(PAUSE), MAX_BACKOFF));
      return;
    }
    if (member.diverged().isPresent()) {
      log.warn("kept the former store for analysis: delete {} later", state.keepAsDiverged());
    }
    new SnapshotInstaller(disk, state).install(fetched);
    state.deleteIncoming();
    CorruptionMarker.clearAll(directory);
    replacedStores++;
    log.error(
        "replaced the store with that of a peer, and kept the member ID: {}; check the disk",
        plan.cause());
  }

  /** As for a leader's snapshot, only a WAL that lacks the snapshot's last entry is emptied. */
  private void prepareWal(DataDirectory directory, MemberData member, LogPosition snapshot)
      throws IOException {
    var marker = new InstallMarker(context.disk(), directory.home());
    try (var wal =
        StoppedLog.open(
            context.disk(),
            directory.wal(),
            member.file().walIdentity(),
            context.walConfig(config))) {
      long index = snapshot.index();
      if (index >= wal.base().index()
          && index <= wal.lastIndex()
          && wal.termAt(index) == snapshot.term()) {
        marker.clear();
      } else if (index > Math.max(wal.base().index() - 1, wal.hardState().commit())) {
        marker.set(snapshot);
      } else {
        throw new IOException("the WAL does not continue the snapshot at " + snapshot);
      }
    }
  }

  @Override
  public void close() {
    probes.close();
  }
}
