package dev.keelson.server.datadir;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A member's directory while a restore or an import writes it. One rename gives it its final name.
 * If it is closed before that, it is deleted.
 */
public final class PartialDirectory implements AutoCloseable {
  public static final String NAME = DataDirectory.HOME + ".part";

  private final Disk disk;
  private final Path dataDir;
  private final Path path;
  private final boolean madeDataDir;
  private final DataDirectoryLock lock;
  private boolean complete;

  private PartialDirectory(
      Disk disk, Path dataDir, Path path, boolean madeDataDir, DataDirectoryLock lock) {
    this.disk = disk;
    this.dataDir = dataDir;
    this.path = path;
    this.madeDataDir = madeDataDir;
    this.lock = lock;
  }

  /**
   * Begins in an empty directory.
   *
   * @throws Disk.DirectoryLockedException if another process is making the same
   */
  public static PartialDirectory begin(Disk disk, Path dataDir) throws IOException {
    boolean makesDataDir = !disk.exists(dataDir);
    Path path = dataDir.resolve(NAME);
    var lock = DataDirectoryLock.take(disk, path);
    var begun = new PartialDirectory(disk, dataDir, path, makesDataDir, lock);
    try {
      begun.clear();
      return begun;
    } catch (IOException e) {
      begun.close();
      throw e;
    }
  }

  /** Deletes what a process has left that was ended; the lock is ours. */
  private void clear() throws IOException {
    for (String name : disk.list(path)) {
      if (!name.equals(DataDirectoryLock.FILE_NAME)) {
        disk.deleteTree(path.resolve(name));
      }
    }
  }

  public Path path() {
    return path;
  }

  /** Gives the directory its name, under which a member finds it. */
  public void complete() throws IOException {
    disk.syncDirectory(path);
    disk.rename(path, home());
    complete = true;
    disk.syncDirectory(dataDir);
  }

  /**
   * As {@link #complete}, after renaming etcd's directory. The next start finishes after a crash.
   */
  public void replaceEtcdData() throws IOException {
    disk.syncDirectory(path);
    complete = true;
    disk.rename(home(), dataDir.resolve(DataDirectory.ETCD_ORIGINAL));
    disk.syncDirectory(dataDir);
    finishReplacement(disk, dataDir);
  }

  /** The second rename of {@link #replaceEtcdData}. */
  public static void finishReplacement(Disk disk, Path dataDir) throws IOException {
    disk.rename(dataDir.resolve(NAME), dataDir.resolve(DataDirectory.HOME));
    disk.syncDirectory(dataDir);
  }

  private Path home() {
    return dataDir.resolve(DataDirectory.HOME);
  }

  @Override
  public void close() throws IOException {
    lock.close();
    if (!complete) {
      disk.deleteTree(path);
      if (madeDataDir && disk.list(dataDir).isEmpty()) {
        disk.deleteTree(dataDir);
      }
    }
  }
}
