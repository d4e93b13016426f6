package dev.keelson.server.datadir;

import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.EngineFactory;
import dev.keelson.storage.snapshot.StateDirectory;
import dev.keelson.storage.wal.LogFiles;
import java.io.IOException;
import java.util.Optional;

/**
 * What can still be read of a corrupt data directory.
 *
 * @param identity with the incarnation 0 if only the WAL names the member
 * @param members as of the store's last flush
 * @param needsOperator whether the data may hold writes that the cluster lacks
 * @param repairs the number of corrupt copies that earlier repairs have left
 */
public record CorruptData(
    Optional<ServerIdentity> identity,
    Optional<MemberTable> members,
    boolean needsOperator,
    int repairs,
    long storeBytes,
    long freeBytes) {

  /** Changes nothing. */
  public static CorruptData read(DataDirectory directory, EngineFactory engines)
      throws IOException {
    return new CorruptData(
        identity(directory),
        members(directory, engines),
        needsOperator(directory),
        CorruptionMarker.keptCopies(directory).size(),
        StateDirectory.storeBytes(directory.disk(), directory.store()),
        directory.disk().usableBytes(directory.root()));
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
