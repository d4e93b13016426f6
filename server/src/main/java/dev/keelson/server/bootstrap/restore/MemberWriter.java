package dev.keelson.server.bootstrap.restore;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.raft.HardState;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.cluster.MemberFile;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.server.state.apply.StateImport;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.snapshot.StateDirectory;
import dev.keelson.storage.wal.Wal;
import dev.keelson.storage.wal.WalConfig;
import dev.keelson.storage.wal.WalIdentity;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Writes a member's files: the store, a log that continues after it, and last the file that names
 * the member.
 *
 * @param directory of the member
 * @param walDirectory of its log
 */
record MemberWriter(Tools tools, Path directory, Path walDirectory) {
  /** Changes are written once and in order: neither a cache nor a hash is of use. */
  private static final MvccConfig STORE = new MvccConfig(1_000, 0, 0, 0);

  /** Fills the new store. */
  @FunctionalInterface
  interface Content {
    StateImport fill(MvccStore store) throws IOException;
  }

  /** Writes a store that knows the members, and nothing else. */
  static void writeEmpty(Tools tools, Path directory, MemberTable members) throws IOException {
    var state = StateDirectory.open(tools.disk(), directory.resolve(ServerConfig.Identity.STATE));
    try (var store = MvccStore.open(tools.engines().open(state.live()), STORE)) {
      MemberRegister.create(store, members);
      store.commitBatch(LogPosition.ZERO);
      store.flush();
    }
  }

  /** Returns the revision of the store. */
  long write(MemberFile member, Content content) throws IOException {
    var disk = tools.disk();
    var state = StateDirectory.open(disk, directory.resolve(ServerConfig.Identity.STATE));
    long revision;
    LogPosition position;
    try (var store = MvccStore.open(tools.engines().open(state.live()), STORE)) {
      position = content.fill(store).finish();
      revision = store.revision();
    }
    var identity = member.identity();
    var walIdentity = new WalIdentity(identity.clusterId(), identity.memberId());
    DataDirectoryLock.createDurably(disk, walDirectory.toAbsolutePath());
    try (var wal = Wal.open(disk, walDirectory, walIdentity, WalConfig.DEFAULT)) {
      wal.reset(position, new HardState(position.term(), 0, position.index()));
    }
    member.write(disk, directory);
    return revision;
  }
}
