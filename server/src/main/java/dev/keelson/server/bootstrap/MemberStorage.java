package dev.keelson.server.bootstrap;

import dev.keelson.machine.limits.DescriptorBudget;
import dev.keelson.server.bootstrap.restore.MemberWriter;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.CorruptionMarker;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.InstallMarker;
import dev.keelson.server.datadir.MemberFile;
import dev.keelson.server.datadir.PeerIncarnations;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.server.state.apply.WalLead;
import dev.keelson.server.support.CloseStack;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.EngineConfig;
import dev.keelson.storage.snapshot.StateDirectory;
import dev.keelson.storage.wal.StoppedLog;
import dev.keelson.storage.wal.Wal;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The open store, WAL and marker files of a member. */
public final class MemberStorage implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberStorage.class);
  private static final int BACKGROUND_JOBS = 2;

  private final CloseStack closeStack;
  private final DataDirectory directory;
  private final ServerIdentity identity;
  private final StateDirectory state;
  private final LiveStore store;
  private final Wal wal;
  private final PeerIncarnations peerIncarnations;
  private final boolean hasDroppedWal;
  private boolean walTaken;

  // Guarded by this.
  private @Nullable Consumer<Throwable> compactionHandler;
  private @Nullable Throwable compactionFailure;

  /**
   * Opens data that is locked and checked.
   *
   * @param initial the members of a store that is to be created
   * @param log empty if the WAL is to be created
   * @param closeStack holds the locks, and receives everything that is opened
   */
  MemberStorage(
      ServerConfig config,
      StartupContext context,
      DataDirectory directory,
      MemberFile file,
      Optional<MemberTable> initial,
      Optional<StoppedLog> log,
      CloseStack closeStack)
      throws IOException {
    this.closeStack = closeStack;
    this.directory = directory;
    this.identity = file.identity();
    var disk = directory.disk();
    // A power loss must not undo what the previous process did: an install marker that came back
    // would empty the WAL.
    disk.syncDirectory(directory.home());
    this.state = StateDirectory.open(disk, directory.store());
    // A merge that reads a corrupt block makes the store refuse all writes.
    var engine =
        CorruptionMarker.read(disk, directory.home()).isPresent()
            ? context.engines().openWithoutCompactions(state.live())
            : context.engines().open(state.live());
    var opened = MvccStore.open(engine, context.tuning().store());
    this.store =
        new LiveStore(
            opened,
            MemberRegister.load(opened)
                .orElseGet(() -> MemberWriter.begin(opened, initial.orElseThrow())),
            context.workers(),
            this::compactionFailed,
            config.resources().backup().isEmpty());
    closeStack.add(store);
    var damage = log.flatMap(StoppedLog::damage);
    this.hasDroppedWal = damage.isPresent();
    this.wal =
        log.isPresent()
            ? log.get().openForWriting(opened.applied())
            : Wal.open(disk, directory.wal(), file.walIdentity(), context.walConfig(config));
    closeStack.add(this::closeWalUnlessTaken);
    damage.ifPresent(
        cause ->
            LOG.error(
                "dropped corrupt records of the WAL, which the store contains: {}; check the disk",
                cause.getMessage()));
    for (var path : List.of(directory.wal(), directory.store(), state.live())) {
      disk.pin(path);
    }
    directory.recordWalCreated();
    alignWal(opened);
    boolean restored = ServerIdentity.isRestored(identity.clusterId(), identity.incarnation());
    this.peerIncarnations =
        PeerIncarnations.open(disk, directory.home(), store.members()::table, restored);
  }

  /** Also reports an earlier failure, because a compaction resumes as soon as the store opens. */
  synchronized void whenCompactionFails(Consumer<Throwable> handler) {
    compactionHandler = handler;
    if (compactionFailure != null) {
      handler.accept(compactionFailure);
    }
  }

  private synchronized void compactionFailed(Throwable cause) {
    compactionFailure = cause;
    if (compactionHandler != null) {
      compactionHandler.accept(cause);
    }
  }

  public static EngineConfig engineConfig(ServerConfig config) {
    return new EngineConfig(
        config.resources().blockCacheBytes(),
        config.resources().memtableBytes(),
        DescriptorBudget.ofThisProcess().storeFiles(),
        BACKGROUND_JOBS);
  }

  /**
   * A crash may have come between the switch to a snapshot and the reset of the WAL, or between a
   * flush of the store and the sync of its entries.
   */
  private void alignWal(MvccStore opened) throws IOException {
    var applied = opened.applied();
    boolean isAhead = WalLead.explainsGap(opened, identity.memberId(), wal, wal.hardState());
    if (isAhead) {
      LOG.info(
          "the store is ahead of the WAL after a crash, so the WAL restarts there applied={}"
              + " wal_end={}",
          applied.index(),
          wal.lastIndex());
    }
    if (isAhead || installMarker().get().filter(applied::equals).isPresent()) {
      wal.resetTo(applied);
    }
    installMarker().clear();
  }

  /** Whether this start has dropped corrupt records of the WAL. */
  boolean hasDroppedWal() {
    return hasDroppedWal;
  }

  public ServerIdentity identity() {
    return identity;
  }

  public DataDirectory directory() {
    return directory;
  }

  public LiveStore store() {
    return store;
  }

  /** Where the store's files are. */
  public StateDirectory state() {
    return state;
  }

  public InstallMarker installMarker() {
    return new InstallMarker(directory.disk(), directory.home());
  }

  public PeerIncarnations peerIncarnations() {
    return peerIncarnations;
  }

  public Wal wal() {
    return wal;
  }

  /** The WAL, which the caller closes from now on. */
  public Wal takeWal() {
    walTaken = true;
    return wal;
  }

  private void closeWalUnlessTaken() throws IOException {
    if (!walTaken) {
      wal.close();
    }
  }

  @Override
  public void close() {
    closeStack.close();
  }
}
