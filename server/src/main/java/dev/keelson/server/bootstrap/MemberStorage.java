package dev.keelson.server.bootstrap;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.HardState;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.membership.ConfigurationCodec;
import dev.keelson.server.MemberTuning;
import dev.keelson.server.RemovedException;
import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.recovery.ForcedCluster;
import dev.keelson.server.bootstrap.rejoin.FormerData;
import dev.keelson.server.bootstrap.rejoin.RejoinNote;
import dev.keelson.server.bootstrap.rejoin.SeparateLog;
import dev.keelson.server.bootstrap.restore.EtcdTakeover;
import dev.keelson.server.bootstrap.restore.Tools;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.MemberDirectory;
import dev.keelson.server.cluster.MemberFile;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.PeerDisks;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.cluster.version.ClusterVersion;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.replication.snapshot.InstallMarker;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.server.state.apply.VersionRegister;
import dev.keelson.server.support.CloseStack;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.EngineConfig;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.KvEngine;
import dev.keelson.storage.snapshot.StateDirectory;
import dev.keelson.storage.wal.Wal;
import dev.keelson.storage.wal.WalConfig;
import dev.keelson.storage.wal.WalException;
import dev.keelson.storage.wal.WalIdentity;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Everything of a member that is on disk: opened together, checked against each other. */
public final class MemberStorage implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(MemberStorage.class);
  private static final int MAX_OPEN_FILES = 1_024;
  private static final int BACKGROUND_JOBS = 2;

  private final CloseStack closeStack;
  private final ServerIdentity identity;
  private final LiveStore store;
  private final Wal wal;
  private final StateDirectory state;
  private final Notes notes;
  private boolean walTaken;

  /** Small files beside the data. */
  private record Notes(
      MemberDirectory files,
      InstallMarker marker,
      DivergedMarker diverged,
      PeerDisks peerDisks,
      RejoinNote rejoin) {}

  private MemberStorage(
      CloseStack closeStack,
      ServerIdentity identity,
      LiveStore store,
      Wal wal,
      StateDirectory state,
      Notes notes) {
    this.closeStack = closeStack;
    this.identity = identity;
    this.store = store;
    this.wal = wal;
    this.state = state;
    this.notes = notes;
  }

  /**
   * Opens a member's data, or begins it in an empty directory.
   *
   * @throws StartException if the data is not this member's, is in use, or cannot be trusted;
   *     nothing was changed then
   */
  public static MemberStorage open(ServerConfig config, StartupContext context)
      throws StartException {
    var closeStack = new CloseStack();
    try {
      return openOrRejoin(config, context, closeStack);
    } catch (IOException | EngineException e) {
      closeStack.close();
      throw refusal(e, config.identity().dataDir());
    } catch (RuntimeException | StartException e) {
      closeStack.close();
      throw e;
    }
  }

  private static MemberStorage openOrRejoin(
      ServerConfig config, StartupContext context, CloseStack closeStack)
      throws IOException, StartException {
    Readmission readmission;
    try {
      var storage = open(config, context, closeStack, noEntry());
      var needed = Readmission.of(config, context, storage);
      if (needed.isEmpty()) {
        new Relocation(config, context, storage).run();
        return storage;
      }
      readmission = needed.get();
    } catch (WalException.Foreign e) {
      readmission =
          Readmission.ofMixedVolumes(config, context, e.foundMemberId()).orElseThrow(() -> e);
    }
    closeStack.close();
    return open(config, context, closeStack, readmission.moveDataAside());
  }

  private static MemberStorage open(
      ServerConfig config,
      StartupContext context,
      CloseStack closeStack,
      Optional<BootstrapPlan> decided)
      throws IOException, StartException {
    var disk = context.disk();
    var tools = new Tools(disk, context.engines(), context.random());
    if (decided.isEmpty()) {
      EtcdTakeover.runIfNeeded(tools, config, context.lookup().companions(config));
      ForcedCluster.runIfAsked(tools, config);
      putHalfAside(config, context);
    }
    var place = config.identity();
    var directories = MemberDirectory.of(disk, place.dataDir(), place.walDir());
    var directory = directories.home();
    // Asked before the lock is taken: a directory that is not ours must not even get a lock file.
    MemberFile.read(disk, directory);
    closeStack.add(DataDirectoryLock.take(disk, directory));
    // What the process before us wrote or deleted here is trusted from now on, so that it must not
    // be undone by a loss of power: an install marker that comes back would empty the log.
    disk.syncDirectory(directory);
    var diverged = new DivergedMarker(disk, directory);
    diverged.requireNone();
    Optional<MemberFile> existing = MemberFile.read(disk, directory);
    var entering =
        existing.isEmpty() ? Optional.of(enter(config, context, directory, decided)) : noEntry();
    var self =
        existing.isPresent() ? existing.get() : MemberFile.read(disk, directory).orElseThrow();
    var state = StateDirectory.open(disk, directory.resolve(ServerConfig.Identity.STATE));
    var engines = context.engines();
    var store = openStore(engines.open(state.live()), config, entering, context);
    closeStack.add(store);
    requireNotRemoved(self, store.members().table(), config);
    if (existing.isPresent()) {
      tellOfOldFlags(store.members().table(), config);
    }
    var identity = self.identity();
    var walIdentity = new WalIdentity(identity.clusterId(), identity.memberId());
    var walDirectory = directories.wal();
    if (directories.holdsLog()) {
      DataDirectoryLock.createDurably(disk, walDirectory);
    } else {
      closeStack.add(DataDirectoryLock.take(disk, walDirectory));
    }
    var wal = Wal.open(disk, walDirectory, walIdentity, walConfig(config, context.tuning()));
    new SeparateLog(disk, place.dataDir(), directories).noteMade();
    var marker = new InstallMarker(disk, directory);
    boolean restored = ServerIdentity.isRestored(identity.clusterId(), identity.incarnation());
    var peerDisks = PeerDisks.open(disk, directory, store.members()::table, restored);
    var storage =
        new MemberStorage(
            closeStack,
            identity,
            store,
            wal,
            state,
            new Notes(directories, marker, diverged, peerDisks, new RejoinNote(disk, directory)));
    closeStack.add(storage::closeWalUnlessTaken);
    completeInstallation(marker, wal, store.current().applied());
    requireMatch(wal, store.current().applied(), directory);
    return storage;
  }

  /** A member that has lost its log, or all but that, comes back as one that has lost all. */
  private static void putHalfAside(ServerConfig config, StartupContext context)
      throws IOException, StartException {
    var disk = context.disk();
    var place = config.identity();
    var files = MemberDirectory.of(disk, place.dataDir(), place.walDir());
    var separate = new SeparateLog(disk, place.dataDir(), files);
    WalLocation.requireUnchanged(disk, files, separate);
    var missing = separate.missing();
    if (missing.isEmpty()) {
      return;
    }
    if (!FormerData.canMoveAside(place.dataDir(), files) || !isMissed(config, context)) {
      throw new CorruptDataException(
          missing.get(),
          "restore the missing directory, or start this member while a majority of the"
              + " other members is running");
    }
    FormerData.moveAside(disk, place.dataDir(), files);
  }

  /** Whether a majority of the others may take this member back. */
  private static boolean isMissed(ServerConfig config, StartupContext context) {
    try {
      return BootstrapPlan.of(config, context.random(), context.lookup()).loss().isPresent();
    } catch (StartException e) {
      return false;
    }
  }

  private static Optional<BootstrapPlan> noEntry() {
    return Optional.empty();
  }

  private static BootstrapPlan enter(
      ServerConfig config, StartupContext context, Path directory, Optional<BootstrapPlan> decided)
      throws StartException, IOException {
    var planned =
        decided.isPresent()
            ? decided.get()
            : BootstrapPlan.of(config, context.random(), context.lookup());
    var entry = new BackupGuard(config, context).check(planned);
    var note = new RejoinNote(context.disk(), directory);
    if (entry.loss().isPresent()) {
      note.write(entry.loss().get());
      note.writePeerUrls(entry.peerUrls());
    } else {
      note.clear(); // of a start that was broken off
    }
    new MemberFile(entry.identity(), config.identity().name()).write(context.disk(), directory);
    return entry;
  }

  private static LiveStore openStore(
      KvEngine engine,
      ServerConfig config,
      Optional<BootstrapPlan> entering,
      StartupContext context)
      throws StartException {
    var store = MvccStore.open(engine, context.tuning().store());
    requireKnown(VersionRegister.load(store).current(), config);
    var known = MemberRegister.load(store);
    var members = known.isPresent() ? known.get() : begin(store, config, entering, context);
    return new LiveStore(
        store,
        members,
        context.workers(),
        cause -> context.events().memberFailed("keelson-compact", cause),
        config.resources().backup().isEmpty());
  }

  private static void requireKnown(ClusterVersion written, ServerConfig config)
      throws StartException {
    var refusal = written.refusalOf(config.identity().dataDir());
    if (refusal.isPresent()) {
      throw new StartException(refusal.get());
    }
  }

  /** An earlier start may have died between the two files: then no peer has heard of us yet. */
  private static MemberRegister begin(
      MvccStore store,
      ServerConfig config,
      Optional<BootstrapPlan> entering,
      StartupContext context)
      throws StartException {
    var entry =
        entering.isPresent()
            ? entering.get()
            : BootstrapPlan.of(config, context.random(), context.lookup());
    var created = MemberRegister.create(store, entry.birth());
    store.commitBatch(LogPosition.ZERO);
    store.flush();
    return created;
  }

  public static EngineConfig engineConfig(ServerConfig config) {
    return new EngineConfig(
        config.resources().blockCacheBytes(),
        config.resources().memtableBytes(),
        MAX_OPEN_FILES,
        BACKGROUND_JOBS,
        false);
  }

  private static WalConfig walConfig(ServerConfig config, MemberTuning tuning) {
    return tuning
        .log()
        .withSegmentBytes(Math.toIntExact(config.resources().walSegmentBytes()))
        .withTailBytes(config.resources().walCacheBytes());
  }

  private static void requireNotRemoved(MemberFile self, MemberTable table, ServerConfig config)
      throws StartException {
    long id = self.identity().memberId();
    // A member that was replaced starts, and learns from its peers who has its place now.
    if (table.isRemoved(id) && Lineage.successor(table, id).isEmpty()) {
      throw new RemovedException(
          ("member %x was permanently removed from the cluster; delete %s before you add"
                      + " the member")
                  .formatted(id, config.identity().dataDir())
              + " again");
    }
  }

  /** An operator who corrects --initial-cluster may expect that it changes something. */
  private static void tellOfOldFlags(MemberTable table, ServerConfig config) {
    var known = table.members().stream().flatMap(member -> member.peerUrls().stream()).toList();
    var own = BootstrapPlan.ownPeerUrls(config);
    var strange =
        config.initialCluster().peerUrls().values().stream()
            .flatMap(List::stream)
            .filter(url -> !known.contains(url) && !own.contains(url))
            .toList();
    if (!strange.isEmpty()) {
      log.info(
          "ignoring --initial-cluster because this member already has data; the cluster"
              + " has no member at {}",
          String.join(",", strange));
    }
  }

  /** A crash may have come between the switch of the store and the reset of the log. */
  private static void completeInstallation(InstallMarker marker, Wal wal, LogPosition applied)
      throws IOException {
    var installing = marker.get();
    if (installing.isPresent() && installing.get().equals(applied)) {
      var old = wal.hardState();
      wal.reset(applied, new HardState(old.term(), old.votedFor(), applied.index()));
    }
    marker.clear();
  }

  /** The store is never ahead of the log (DU-apply), and the log reaches back to the store. */
  private static void requireMatch(Wal wal, LogPosition applied, Path directory)
      throws StartException {
    boolean reaches = applied.index() >= wal.base().index() && applied.index() <= wal.lastIndex();
    if (!reaches || wal.termAt(applied.index()) != applied.term()) {
      throw new CorruptDataException(
          ("%s: the store and the WAL do not match: the store has applied entry %d of"
                  + " term %d, but the WAL holds entries %d to %d; part of the data was lost or"
                  + " replaced")
              .formatted(
                  directory, applied.index(), applied.term(), wal.firstIndex(), wal.lastIndex()));
    }
  }

  /** What the operator is told of data that cannot be read. */
  public static StartException refusal(Exception e, Path directory) {
    String said = describe(e, directory);
    return CorruptDataException.isTold(e)
        ? CorruptDataException.of(e, said)
        : new StartException(said, e);
  }

  private static String describe(Exception e, Path directory) {
    return switch (e) {
      case Disk.DirectoryLockedException locked ->
          locked.getMessage() + "; stop that process, or use a different --data-dir or --wal-dir";
      case AccessDeniedException denied ->
          "permission denied for %s in the data directory %s"
              .formatted(denied.getFile(), directory);
      case FileSystemException failed when failed.getReason() != null ->
          "cannot use the data directory %s: %s: %s"
              .formatted(directory, failed.getFile(), failed.getReason());
      default -> String.valueOf(e.getMessage());
    };
  }

  public ServerIdentity identity() {
    return identity;
  }

  public LiveStore store() {
    return store;
  }

  public MemberDirectory files() {
    return notes.files;
  }

  /** Whether a key was ever written to this store. */
  boolean hasClientWrites() {
    return store.current().revision() > 1;
  }

  /** Whether the log ends as a recovery leaves it, with this member as the only one. */
  boolean wasRecovered() {
    long last = wal.lastIndex();
    if (last < wal.firstIndex()) {
      return false;
    }
    var entry = wal.read(last, last + 1, Long.MAX_VALUE).getFirst();
    return entry.type() == EntryType.CONFIGURATION
        && ConfigurationCodec.decode(entry.payload()).members().equals(Set.of(identity.memberId()));
  }

  /** Where the store's files are. */
  public StateDirectory state() {
    return state;
  }

  public InstallMarker marker() {
    return notes.marker;
  }

  public DivergedMarker diverged() {
    return notes.diverged;
  }

  public PeerDisks peerDisks() {
    return notes.peerDisks;
  }

  public RejoinNote rejoin() {
    return notes.rejoin;
  }

  public Wal wal() {
    return wal;
  }

  /** The log, to be closed by the caller from now on. */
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
