package dev.keelson.server.bootstrap.restore;

import dev.keelson.etcd.Samples;
import dev.keelson.etcd.bolt.ShortPages;
import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.etcd.store.SnapshotStatus;
import dev.keelson.etcd.wal.LogFiles;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.server.backup.BackupDirectory;
import dev.keelson.server.backup.SavedStore;
import dev.keelson.server.backup.Wanted;
import dev.keelson.server.cluster.ClusterBirth;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.state.apply.StateImport;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * Restores a store from files that somebody else has made: of any bytes, but with right sums, which
 * a fuzzer would never find.
 */
final class ForeignFiles {
  private static final MemberTable MEMBERS =
      ClusterBirth.tableOf(Map.of("m1", List.of("http://127.0.0.1:2380")), "foreign");
  private static final int LEAST_BCRYPT_COST = 4;
  private static final int MOST_BYTES = 4_096;

  /** A sound snapshot, at revision 3. */
  private static final String BASE = "tiny";

  // What is read, by the first byte of the input.

  /** A snapshot of etcd's: its pages. */
  static final int SNAPSHOT = 0;

  /** The log of an etcd that was stopped: the type and data of each record. */
  static final int LOG = 1;

  /** Changes after a backup: head and content of each part. */
  static final int CHANGES = 2;

  private final Path folder;
  private final ByteBuffer input;

  private ForeignFiles(Path folder, ByteBuffer input) {
    this.folder = folder;
    this.input = input;
  }

  /**
   * Reads what the input makes.
   *
   * @param folder an empty one
   * @throws IOException if it is refused, for the reason that the operator is told
   */
  static void restore(byte[] input, Path folder) throws IOException {
    if (input.length == 0) {
      return;
    }
    var files = new ForeignFiles(folder, ByteBuffer.wrap(input, 1, input.length - 1));
    switch (Math.floorMod(input[0], 3)) {
      case SNAPSHOT -> files.snapshot();
      case LOG -> files.log();
      default -> files.changes();
    }
  }

  private static MvccStore emptyStore() {
    return MvccStore.open(
        MemoryEngine.open(new SimulatedDisk(1), Path.of("/state")), MvccConfig.defaults());
  }

  private void snapshot() throws IOException {
    Path file = Files.write(folder.resolve("db"), ShortPages.expand(input));
    try (var from = EtcdStore.open(file);
        var into = emptyStore()) {
      var _ = EtcdImport.run(file, from, into, MEMBERS).finish();
      var _ = from.hashAt(0);
    }
    var _ = SnapshotStatus.read(file);
  }

  private void log() throws IOException {
    Path home = folder.resolve("member");
    Path wal = Files.createDirectories(home.resolve("wal"));
    var _ = Files.createDirectories(home.resolve("snap"));
    Path database = Files.write(EtcdMember.database(home), Samples.snapshot(BASE));
    var files = new LogFiles(wal);
    while (input.hasRemaining()) {
      int type = input.get();
      files.record(type, block());
    }
    var _ = files.write(0);
    try (var from = EtcdStore.open(database);
        var into = emptyStore()) {
      var etcd = EtcdMember.open(new PosixDisk(), home, from);
      StateImport copy = EtcdImport.run(database, from, into, MEMBERS);
      etcd.replay(copy, LEAST_BCRYPT_COST, etcd.lastIndex());
      var _ = copy.finish();
    }
  }

  private void changes() throws IOException {
    Path backup = folder.resolve("keelson-20260102T030405Z-3-0000beef.db");
    var _ = Files.write(backup, Samples.snapshot(BASE));
    var parts = new ByteArrayOutputStream();
    while (input.hasRemaining()) {
      byte[] head = block();
      byte[] content = block();
      parts.writeBytes(
          ByteBuffer.allocate(6 * Integer.BYTES)
              .putInt(0x4b4c4348) // "KLCH"
              .putInt(1)
              .putInt(head.length)
              .putInt(content.length)
              .putInt(sum(head))
              .putInt(sum(content))
              .array());
      parts.writeBytes(head);
      parts.writeBytes(content);
    }
    var _ = Files.write(folder.resolve("changes-0000beef-3-1-7"), parts.toByteArray());
    var place = new BackupDirectory(new PosixDisk(), folder);
    try (var from = SavedStore.open(place, new Wanted.Newest(), place);
        var into = emptyStore()) {
      var origin = new StoreOrigin.Backup(from);
      var _ = EtcdImport.run(folder.toString(), origin, into, MEMBERS).finish();
    }
  }

  /** Bytes behind their length. */
  private byte[] block() {
    if (input.remaining() < Short.BYTES) {
      input.position(input.limit());
      return new byte[0];
    }
    int length = Math.floorMod(input.getShort(), MOST_BYTES);
    var block = new byte[Math.min(length, input.remaining())];
    input.get(block);
    return block;
  }

  private static int sum(byte[] bytes) {
    var sum = new CRC32C();
    sum.update(bytes);
    return (int) sum.getValue();
  }
}
