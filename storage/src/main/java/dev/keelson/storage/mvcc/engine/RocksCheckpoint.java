package dev.keelson.storage.mvcc.engine;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.PinnedDirectory;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.disk.PrivateFiles;
import dev.keelson.machine.disk.StoredFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Flushes a database, and puts its files into a new directory. */
final class RocksCheckpoint {
  private RocksCheckpoint() {}

  static void create(RocksDB db, PinnedDirectory store, Path target) {
    // A checkpoint next to the store follows it, if their directory has been moved.
    Path path =
        Objects.equals(target.getParent(), store.original().getParent())
            ? store.path().resolve("..").resolve(target.getFileName())
            : target;
    String operation = "failed to create a checkpoint in " + target;
    try {
      linkOrCopy(db, store.path(), path);
      PrivateFiles.restrictTree(path);
    } catch (RocksDBException e) {
      throw RocksErrors.of(operation, e, store);
    } catch (IOException e) {
      throw new EngineException(operation + ": " + store.readable(e.getMessage()), e);
    }
  }

  private static void linkOrCopy(RocksDB db, Path store, Path target)
      throws RocksDBException, IOException {
    try (var checkpoint = Checkpoint.create(db)) {
      checkpoint.createCheckpoint(target.toString());
    } catch (RocksDBException e) {
      // RocksDB copies after some errors, but not after the EPERM of a file system without links.
      if (!RocksErrors.isLinkError(e) || RocksErrors.isMissingFile(e)) {
        throw e;
      }
      copy(db, store, target);
    }
  }

  /** Not synced, because a start deletes all checkpoints. */
  private static void copy(RocksDB db, Path store, Path target)
      throws RocksDBException, IOException {
    db.disableFileDeletions();
    try {
      var live = db.getLiveFiles(true);
      var names = live.files.stream().map(name -> name.substring(1)).toList();
      requireSpace(store, names);
      var disk = new PosixDisk();
      disk.createDirectories(target);
      for (String name : names) {
        if (name.startsWith(RocksManifest.PREFIX)) {
          // The database may have extended or replaced its manifest since it listed the files.
          var manifest = ByteBuffer.allocate(Math.toIntExact(live.manifestFileSize));
          try (var file = disk.open(store.resolve(name), Disk.Mode.READ)) {
            file.read(manifest, 0);
          }
          write(disk, target.resolve(name), manifest.flip());
          write(
              disk,
              target.resolve(RocksManifest.CURRENT),
              StandardCharsets.US_ASCII.encode(name + "\n"));
        } else if (!name.equals(RocksManifest.CURRENT)) {
          disk.link(store.resolve(name), target.resolve(name));
        }
      }
    } finally {
      db.enableFileDeletions();
    }
  }

  private static void write(Disk disk, Path path, ByteBuffer content) throws IOException {
    try (var file = disk.open(path, Disk.Mode.CREATE)) {
      file.write(content, 0);
    }
  }

  /** A full disk would stop the member. */
  private static void requireSpace(Path store, List<String> names) throws IOException {
    long needed = 0;
    for (String name : names) {
      needed +=
          StoredFiles.attributes(store.resolve(name)).map(file -> file.size() * 5 / 4).orElse(0L);
    }
    long free = StoredFiles.usableBytes(store);
    if (free < needed) {
      throw new IOException(
          "the file system has no hard links, and a copy needs %d bytes, but %d are free"
              .formatted(needed, free));
    }
  }
}
