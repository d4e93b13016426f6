package dev.keelson.server.datadir;

import dev.keelson.raft.LogPosition;
import dev.keelson.server.datadir.DataSummary.WalCheck;
import dev.keelson.server.datadir.DirectoryState.MemberData;
import dev.keelson.server.datadir.DirectoryState.WalState;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.server.state.apply.VersionRegister;
import dev.keelson.server.state.apply.WalLead;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.EngineFactory;
import dev.keelson.storage.snapshot.SnapshotException;
import dev.keelson.storage.snapshot.StateDirectory;
import dev.keelson.storage.wal.StoppedLog;
import dev.keelson.storage.wal.WalConfig;
import dev.keelson.storage.wal.WalException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads the store and the WAL of a stopped member without changing them. The caller holds their
 * locks. Confined to one thread.
 */
public final class StoredData implements AutoCloseable {
  private final DataDirectory directory;
  private final MemberData member;

  private Optional<LatestState> stored = Optional.empty();
  private Optional<String> newerFormat = Optional.empty();
  private Optional<IOException> recoveryError = Optional.empty();
  private Optional<StoppedLog> log = Optional.empty();
  private LogPosition applied = LogPosition.ZERO;
  private boolean isAhead;
  private final WalCheck walCheck;

  /**
   * Reads the data.
   *
   * @throws EngineException if the store cannot be opened
   */
  public StoredData(
      DataDirectory directory,
      MemberData member,
      EngineFactory engines,
      WalConfig config,
      boolean discardsCorruptEnd)
      throws IOException {
    this.directory = directory;
    this.member = member;
    var unreadable = openWal(config, discardsCorruptEnd);
    boolean isRead = false;
    try {
      readStore(engines);
      isRead = true;
    } finally {
      if (!isRead) {
        close();
      }
    }
    unreadable.ifPresent(this::unrecoverable);
    this.walCheck = unreadable.isPresent() ? new WalCheck.Unreadable(unreadable.get()) : compare();
  }

  private void readStore(EngineFactory engines) throws IOException {
    var disk = directory.disk();
    Path live;
    try {
      live = StateDirectory.find(disk, directory.store());
    } catch (SnapshotException e) {
      if (StateDirectory.exists(disk, directory.store())) {
        throw e;
      }
      unrecoverable(e);
      return;
    }
    if (disk.list(live).stream().anyMatch(engines::isData)) {
      try (var store = MvccStore.open(engines.openReadOnly(live), StorageEnvironment.UNCACHED)) {
        applied = store.applied();
        long id = member.file().identity().memberId();
        isAhead =
            log.filter(wal -> WalLead.explainsGap(store, id, wal, wal.hardState())).isPresent();
        newerFormat = VersionRegister.load(store).current().refusalOf(directory.root());
        if (newerFormat.isEmpty()) {
          long revision = store.revision();
          stored =
              MemberRegister.load(store)
                  .map(
                      members ->
                          new LatestState(
                              revision, revision, members.table(), members.configuration(), false));
        }
      }
    }
    if (stored.isEmpty()) {
      unrecoverable(
          new RecoveryException(
              newerFormat.orElse(
                  directory.root() + " belongs to a member that has never started")));
    }
  }

  private Optional<WalException> openWal(WalConfig config, boolean discardsCorruptEnd)
      throws IOException {
    if (member.wal() == WalState.PRESENT) {
      try {
        log =
            Optional.of(
                StoppedLog.open(
                    directory.disk(),
                    directory.wal(),
                    member.file().walIdentity(),
                    config,
                    discardsCorruptEnd));
      } catch (WalException e) {
        return Optional.of(e);
      }
    }
    return Optional.empty();
  }

  private WalCheck compare() {
    if (isInstalling()) {
      unrecoverable(
          new RecoveryException(
              directory.root()
                  + " has an unfinished snapshot installation: start the member once, then stop"
                  + " it"));
      return new WalCheck.Continues(applied, applied.index());
    }
    if (isAhead) {
      return new WalCheck.Continues(applied, applied.index());
    }
    var base = log.map(StoppedLog::base).orElse(LogPosition.ZERO);
    long last = log.map(StoppedLog::lastIndex).orElse(0L);
    if (applied.index() >= base.index()
        && applied.index() <= last
        && log.map(wal -> wal.termAt(applied.index())).orElse(0L) == applied.term()) {
      return new WalCheck.Continues(base, last);
    }
    var damage = log.flatMap(StoppedLog::damage);
    if (damage.isPresent() && applied.index() < base.index()) { // the store lacks the corrupt part
      unrecoverable(damage.get());
      return new WalCheck.Unreadable(damage.get());
    }
    unrecoverable(
        new RecoveryException(
            ("%s is incomplete: the store has applied entry %d of term %d, but the WAL holds"
                    + " entries %d to %d")
                .formatted(
                    directory.root(), applied.index(), applied.term(), base.index() + 1, last)));
    return new WalCheck.Mismatch(base.index() + 1, last);
  }

  /** The store is the new snapshot, and the WAL may still be the old one. */
  private boolean isInstalling() {
    return member.installing().filter(applied::equals).isPresent();
  }

  private void unrecoverable(IOException cause) {
    recoveryError = recoveryError.or(() -> Optional.of(cause));
  }

  public DataSummary summary() {
    long revision = stored.map(LatestState::revision).orElse(0L);
    return new DataSummary(
        stored.map(LatestState::members), newerFormat, applied, revision, walCheck, recoveryError);
  }

  /** Reads the entries after the store. Requires a store, and a WAL that continues it. */
  public LatestState latest() throws IOException {
    var state = stored.orElseThrow();
    return log.isEmpty() || isInstalling() || isAhead
        ? state
        : state.replay(log.get(), applied.index(), member.file().identity().memberId());
  }

  /** Whether the store replaces the WAL's entries; see {@link WalLead#explainsGap}. */
  public boolean isAhead() {
    return isAhead;
  }

  /** The last entry that the member has, committed or not. */
  public LogPosition last() {
    return isAhead ? applied : log.map(StoppedLog::last).orElse(LogPosition.ZERO);
  }

  /** Empty if there is no readable WAL. */
  public Optional<StoppedLog> log() {
    return log;
  }

  @Override
  public void close() throws IOException {
    if (log.isPresent()) {
      log.get().close();
    }
  }
}
