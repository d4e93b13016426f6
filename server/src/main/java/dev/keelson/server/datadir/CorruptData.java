package dev.keelson.server.datadir;

import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.datadir.DirectoryState.MemberData;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.EngineFactory;
import dev.keelson.storage.snapshot.StateDirectory;
import dev.keelson.storage.wal.LogFiles;
import dev.keelson.storage.wal.StoppedLog;
import dev.keelson.storage.wal.WalConfig;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What can still be read of a corrupt data directory.
 *
 * @param identity with the incarnation 0 if only the WAL names the member
 * @param members as of the store's last flush
 * @param walBase present if the member has everything but its store; a replacement must reach it
 * @param walError why the WAL or the member's identity cannot be read
 * @param needsOperator whether the data may hold writes that the cluster lacks
 * @param repairs the number of corrupt copies that earlier rejoins have left
 */
public record CorruptData(
    Optional<ServerIdentity> identity,
    Optional<MemberTable> members,
    OptionalLong walBase,
    Optional<IOException> walError,
    boolean needsOperator,
    int repairs,
    long storeBytes,
    long freeBytes) {

  /** Changes nothing. */
  public static CorruptData read(DataDirectory directory, EngineFactory engines, WalConfig wal)
      throws IOException {
    var walBase = OptionalLong.empty();
    Optional<IOException> walError = Optional.empty();
    try {
      walBase = walBase(directory, engines, wal);
    } catch (IOException e) {
      walError = Optional.of(e);
    }
    return new CorruptData(
        identity(directory),
        members(directory, engines),
        walBase,
        walError,
        needsOperator(directory),
        CorruptionMarker.keptCopies(directory).size(),
        storeBytes(directory),
        directory.disk().usableBytes(directory.store()));
  }

  private static OptionalLong walBase(DataDirectory directory, EngineFactory engines, WalConfig wal)
      throws IOException {
    var state = directory.inspect();
    if (state instanceof DirectoryState.Unreadable(var cause)) {
      throw cause;
    }
    if (!(state instanceof MemberData member)) {
      return OptionalLong.empty();
    }
    if (member.membership().damage().isPresent()) {
      throw member.membership().damage().get();
    }
    if (member.wal() != DirectoryState.WalState.PRESENT
        || member.membership().exclusion().isPresent()
        || hasLostEntries(directory, member, engines, wal)) {
      return OptionalLong.empty();
    }
    try (var log =
        StoppedLog.open(directory.disk(), directory.wal(), member.file().walIdentity(), wal)) {
      return OptionalLong.of(log.base().index());
    }
  }

  /** A store that has applied entries which the WAL lacks is the only witness of their loss. */
  private static boolean hasLostEntries(
      DataDirectory directory, MemberData member, EngineFactory engines, WalConfig wal) {
    try (var data = new StoredData(directory, member, engines, wal, false)) {
      var summary = data.summary();
      return summary.wal() instanceof DataSummary.WalCheck.Mismatch mismatch
          && summary.applied().index() >= mismatch.firstIndex() - 1;
    } catch (IOException | EngineException e) {
      return false;
    }
  }

  private static long storeBytes(DataDirectory directory) {
    try {
      return StateDirectory.storeBytes(directory.disk(), directory.store());
    } catch (IOException e) {
      return 0;
    }
  }

  private static boolean needsOperator(DataDirectory directory) {
    try {
      return Exclusion.read(directory.disk(), directory.home())
          .filter(one -> !one.state().heals())
          .isPresent();
    } catch (IOException e) {
      return true;
    }
  }

  public static Optional<ServerIdentity> identity(DataDirectory directory) throws IOException {
    try {
      return Optional.of(directory.readMember().identity());
    } catch (IOException e) {
      return LogFiles.identity(directory.disk(), directory.wal())
          .map(wal -> new ServerIdentity(wal.clusterId(), wal.memberId()));
    }
  }

  private static Optional<MemberTable> members(DataDirectory directory, EngineFactory engines) {
    try (var store =
        MvccStore.open(
            engines.openReadOnly(StateDirectory.find(directory.disk(), directory.store())),
            StorageEnvironment.UNCACHED)) {
      return MemberRegister.load(store).map(MemberRegister::table);
    } catch (IOException | EngineException e) {
      return Optional.empty();
    }
  }
}
