package dev.keelson.storage.snapshot;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.DiskFile;
import dev.keelson.raft.SnapshotDescriptor;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.EngineFactory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A store as it was at one applied position, in a directory of its own that shares its files with
 * the live one. Deleted when closed. One call at a time, from any thread.
 */
public final class Checkpoint implements SnapshotSource {
  private static final Logger log = LoggerFactory.getLogger(Checkpoint.class);

  private final Disk disk;
  private final Path directory;
  private final SnapshotManifest manifest;
  private Reading reading = new Reading.Nothing();

  /** The file that was read last stays open: the next chunk is most often the one behind. */
  private sealed interface Reading {
    record Nothing() implements Reading {}

    record Open(int fileIndex, DiskFile file) implements Reading {}
  }

  private Checkpoint(Disk disk, Path directory, SnapshotManifest manifest) {
    this.disk = disk;
    this.directory = directory;
    this.manifest = manifest;
  }

  /**
   * Takes a checkpoint while the store goes on. Flushes, then reads every file once for its
   * checksum: not for the apply thread. A checkpoint that fails is deleted, or its links would keep
   * the files of the store from being freed.
   *
   * @param directory must not exist; see {@link StateDirectory#newCheckpoint}
   * @param configuration finds the members in what the server keeps beside the keys
   */
  public static Checkpoint take(
      MvccStore store,
      Disk disk,
      Path directory,
      EngineFactory engines,
      Function<MvccStore, Configuration> configuration)
      throws IOException {
    try {
      long applied = store.applied().index();
      store.checkpoint(directory);
      var checkpoint = read(disk, directory, engines, configuration);
      // RocksDB takes a corrupt end of its manifest for a torn write, and opens an older state.
      if (checkpoint.manifest.descriptor().position().index() < applied) {
        throw EngineException.damaged(directory + " lacks entries that the store has flushed");
      }
      return checkpoint;
    } catch (IOException | EngineException e) {
      try {
        disk.deleteTree(directory);
      } catch (IOException stays) {
        e.addSuppressed(stays);
      }
      throw e;
    }
  }

  private static Checkpoint read(
      Disk disk,
      Path directory,
      EngineFactory engines,
      Function<MvccStore, Configuration> configuration)
      throws IOException {
    // The store went on meanwhile: only the copy itself knows where it stands.
    try (var copy =
        MvccStore.open(engines.openReadOnly(directory), MvccConfig.defaults().withCacheBytes(0))) {
      if (copy.isUnfinished()) { // a member of an earlier release could not open it
        throw new SnapshotException("a large write started during the checkpoint");
      }
      var descriptor = new SnapshotDescriptor(copy.applied(), configuration.apply(copy));
      var files = new ArrayList<SnapshotManifest.Entry>();
      for (String name : disk.list(directory)) {
        if (engines.isData(name)) {
          Path file = directory.resolve(name);
          long size = SnapshotFiles.size(disk, file);
          files.add(new SnapshotManifest.Entry(name, size, SnapshotFiles.checksum(disk, file)));
        }
      }
      // The checksums above only protect the transfer: they would also match corrupt blocks.
      copy.files().forEach(copy::verify);
      return new Checkpoint(
          disk, directory, new SnapshotManifest(descriptor, copy.revision(), files));
    }
  }

  @Override
  public SnapshotManifest manifest() {
    return manifest;
  }

  @Override
  public void read(ChunkPosition position, ByteBuffer into) throws IOException {
    int length = into.remaining();
    if (open(position.fileIndex()).read(into, position.offset()) != length) {
      String name = manifest.files().get(position.fileIndex()).name();
      throw new SnapshotException(name + " of the checkpoint is truncated");
    }
  }

  private DiskFile open(int fileIndex) throws IOException {
    if (reading instanceof Reading.Open(int index, var file) && index == fileIndex) {
      return file;
    }
    closeFile();
    String name = manifest.files().get(fileIndex).name();
    var file = disk.open(directory.resolve(name), Disk.Mode.READ);
    reading = new Reading.Open(fileIndex, file);
    return file;
  }

  private void closeFile() throws IOException {
    if (reading instanceof Reading.Open(var unused, var file)) {
      reading = new Reading.Nothing();
      file.close();
    }
  }

  @Override
  public void close() {
    try {
      try {
        closeFile();
      } finally {
        disk.deleteTree(directory);
      }
    } catch (IOException e) {
      // It takes room until the next start clears it away, and does no other harm.
      log.warn("failed to delete a checkpoint reason={}", e.getMessage());
    }
  }
}
