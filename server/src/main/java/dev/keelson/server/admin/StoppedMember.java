package dev.keelson.server.admin;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.datadir.CorruptFileException;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.DataSummary.WalCheck;
import dev.keelson.server.datadir.DirectoryState;
import dev.keelson.server.datadir.DirectoryState.MemberData;
import dev.keelson.server.datadir.LatestState;
import dev.keelson.server.datadir.MemberFile;
import dev.keelson.server.datadir.OfflineChange;
import dev.keelson.server.datadir.RecoveryException;
import dev.keelson.server.datadir.StorageEnvironment;
import dev.keelson.server.datadir.StoredData;
import dev.keelson.server.health.StorageError;
import dev.keelson.server.support.CloseStack;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.snapshot.SnapshotException;
import dev.keelson.storage.snapshot.StateDirectory;
import dev.keelson.storage.wal.StoppedLog;
import dev.keelson.storage.wal.WalConfig;
import dev.keelson.storage.wal.WalException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The data of a stopped member. It is locked against a start, and unchanged until {@link
 * #becomeOnlyMember}. Confined to one thread.
 */
public final class StoppedMember implements AutoCloseable {
  private final DataDirectory directory;
  private final MemberFile self;
  private final StoppedLog log;
  private final LogPosition applied;
  private final LogPosition last;
  private final long revision;
  private final boolean isAhead;
  private final LatestState latest;
  private final CloseStack held;

  private StoppedMember(DataDirectory directory, MemberFile self, StoredData data, CloseStack held)
      throws IOException {
    this.directory = directory;
    this.self = self;
    this.log = data.log().orElseThrow();
    this.applied = data.summary().applied();
    this.revision = data.summary().revision();
    this.last = data.last();
    this.isAhead = data.isAhead();
    this.latest = data.latest();
    this.held = held;
  }

  /**
   * Reads a member's data.
   *
   * @throws IOException with one line for the operator, if the data is missing, in use or corrupt
   */
  public static StoppedMember open(StorageEnvironment storage, Path dataDir, Optional<Path> walDir)
      throws IOException {
    if (Files.isRegularFile(dataDir)) {
      throw new RecoveryException(dataDir + " is not a directory");
    }
    try {
      return open(storage, DataDirectory.of(storage.disk(), dataDir, walDir));
    } catch (WalException.Corrupt
        | WalException.SegmentMissing
        | SnapshotException
        | CorruptFileException
        | Disk.ReadException e) {
      throw new CorruptDirectoryException(String.valueOf(e.getMessage()));
    } catch (EngineException e) {
      String problem = "cannot use %s: %s".formatted(dataDir, e.getMessage());
      throw StorageError.of(e).isBadFile()
          ? new CorruptDirectoryException(problem)
          : new RecoveryException(problem);
    }
  }

  private static StoppedMember open(StorageEnvironment storage, DataDirectory directory)
      throws IOException {
    var unused =
        inspect(storage.disk(), directory); // a directory that is not a member's gets no lock file
    var held = new CloseStack();
    try {
      held.add(DataDirectoryLock.take(storage.disk(), directory.home()));
      storage.disk().pin(directory.home());
      if (directory.hasSeparateWal()) {
        held.add(DataDirectoryLock.take(storage.disk(), directory.wal()));
      }
      var member = inspect(storage.disk(), directory);
      var data = new StoredData(directory, member, storage.engines(), WalConfig.DEFAULT, false);
      held.add(data);
      var error = data.summary().recoveryError();
      throwIfPresent(data.summary().wal() instanceof WalCheck.Mismatch ? corrupt(error) : error);
      return new StoppedMember(directory, member.file(), data, held);
    } catch (IOException | RuntimeException e) {
      held.close();
      throw e;
    }
  }

  private static MemberData inspect(Disk disk, DataDirectory directory) throws IOException {
    var state = directory.inspect();
    if (state instanceof MemberData member) {
      if (member.wal() == DirectoryState.WalState.LOST && disk.exists(directory.wal())) {
        throw new WalException.SegmentMissing(directory.wal());
      }
      var error = member.recoveryError(directory);
      throwIfPresent(member.diverged().isPresent() ? corrupt(error) : error);
      return member;
    }
    throw state instanceof DirectoryState.Unreadable(var cause)
        ? cause
        : new RecoveryException(
            directory.root()
                + (disk.exists(directory.root())
                    ? " is not a complete data directory: the file MEMBER is missing"
                    : " does not exist"));
  }

  private static Optional<IOException> corrupt(Optional<IOException> error) {
    return error.map(e -> new CorruptDirectoryException(String.valueOf(e.getMessage())));
  }

  private static <E extends IOException> void throwIfPresent(Optional<E> error) throws E {
    if (error.isPresent()) {
      throw error.get();
    }
  }

  public long id() {
    return self.identity().memberId();
  }

  public long clusterId() {
    return self.identity().clusterId();
  }

  public String name() {
    return self.name();
  }

  public Path dataDir() {
    return directory.root();
  }

  public Path walDir() {
    return directory.wal();
  }

  /** Its last entry, committed or not. */
  public LogPosition last() {
    return last;
  }

  /** Its revision if each entry that only the WAL has is a write. */
  public long maxRevision() {
    return revision + last.index() - applied.index();
  }

  public LatestState latest() {
    return latest;
  }

  Path storeFiles() throws IOException {
    return StateDirectory.find(directory.disk(), directory.store());
  }

  /** Reads all blocks of the store, and returns the first error. */
  public Optional<String> findCorruption(StorageEnvironment storage) throws IOException {
    try {
      storage.engines().verify(storeFiles());
      return Optional.empty();
    } catch (EngineException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  StoppedLog log() {
    return log;
  }

  /** The last entry in its store. */
  long applied() {
    return applied.index();
  }

  /** The last entry that it knows as committed. */
  long commit() {
    return Math.max(log.hardState().commit(), applied.index());
  }

  void requireMembership() throws RecoveryException {
    throwIfPresent(latest.recoveryError(self, dataDir()));
  }

  /** Whether it certainly holds another entry at this index than the other member. */
  boolean differsAt(long index, StoppedMember other) {
    return holds(index) && other.holds(index) && termAt(index) != other.termAt(index);
  }

  private long termAt(long index) {
    return isAhead ? applied.term() : log.termAt(index);
  }

  private boolean holds(long index) {
    return index >= (isAhead ? applied.index() : log.firstIndex() - 1) && index <= last.index();
  }

  /**
   * Whether the two know a member ID with different data directories. Then one belongs to a cluster
   * that was bootstrapped again under the same IDs, and equal terms prove nothing.
   */
  boolean knowsOtherDisksThan(StoppedMember other) {
    return latest.members().members().stream()
        .map(Member::id)
        .filter(id -> incarnationOf(id) != 0 && other.incarnationOf(id) != 0)
        .anyMatch(id -> incarnationOf(id) != other.incarnationOf(id));
  }

  private long incarnationOf(long member) {
    return member == id()
        ? self.identity().incarnation()
        : latest.members().find(member).map(Member::incarnation).orElse(0L);
  }

  /** Whether this member's data shows that the ID was removed. */
  boolean hasRemoved(long id) {
    return latest.members().isRemoved(id)
        || (latest.members().find(id).isPresent() && !latest.isMember(id));
  }

  /** See {@link OfflineChange#removeOthers}. */
  void becomeOnlyMember(long term, long raiseRevision) throws IOException {
    try (var wal = log.openForWriting(applied)) {
      if (isAhead) {
        wal.resetTo(applied);
      }
      OfflineChange.removeOthers(wal, term, latest.configuration(), id(), raiseRevision);
    }
  }

  @Override
  public void close() {
    held.close();
  }
}
