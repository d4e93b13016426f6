package dev.keelson.server.bootstrap.restore;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.raft.HardState;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.MemberFile;
import dev.keelson.server.datadir.StorageEnvironment;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.server.state.apply.StateImport;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.snapshot.StateDirectory;
import dev.keelson.storage.wal.Wal;
import dev.keelson.storage.wal.WalConfig;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Writes a member's files: the store, a log that continues after it, and last the file that names
 * the member.
 *
 * @param directory of the member
 * @param walDirectory of its log
 */
public record MemberWriter(StorageEnvironment tools, Path directory, Path walDirectory) {

  /** Fills the new store. */
  @FunctionalInterface
  public interface Content {
    StateImport fill(MvccStore store) throws IOException;
  }

  /** Writes a store that knows the members, and nothing else. */
  public static void writeEmpty(StorageEnvironment tools, Path directory, MemberTable members)
      throws IOException {
    var state = StateDirectory.open(tools.disk(), directory.resolve(DataDirectory.STORE));
    try (var store =
        MvccStore.open(tools.engines().open(state.live()), StorageEnvironment.UNCACHED)) {
      var unused = begin(store, members);
    }
  }

  /** Durably stores the initial members in a new store. */
  public static MemberRegister begin(MvccStore store, MemberTable members) {
    var created = MemberRegister.create(store, members);
    store.commitBatch(LogPosition.ZERO);
    store.flush();
    return created;
  }

  /** Returns the revision of the store. */
  public long write(MemberFile member, Content content) throws IOException {
    var disk = tools.disk();
    var state = StateDirectory.open(disk, directory.resolve(DataDirectory.STORE));
    long revision;
    LogPosition position;
    try (var store =
        MvccStore.open(tools.engines().open(state.live()), StorageEnvironment.UNCACHED)) {
      position = content.fill(store).finish();
      revision = store.revision();
    }

    DataDirectoryLock.createDurably(disk, walDirectory.toAbsolutePath());
    try (var wal = Wal.open(disk, walDirectory, member.walIdentity(), WalConfig.DEFAULT)) {
      wal.reset(position, new HardState(position.term(), 0, position.index()));
    }
    member.write(disk, directory);
    return revision;
  }
}
