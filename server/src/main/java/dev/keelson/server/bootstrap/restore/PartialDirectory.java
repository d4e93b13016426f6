package dev.keelson.server.bootstrap.restore;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The directory of a member while it is being made. It lies beside its own place, which it takes by
 * one rename once it is whole; given up, it leaves nothing.
 */
final class PartialDirectory implements AutoCloseable {
  static final String NAME = ServerConfig.Identity.HOME + ".part";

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
  static PartialDirectory begin(Disk disk, Path dataDir) throws IOException {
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

  Path path() {
    return path;
  }

  /** Gives the directory its name, under which a member finds it. */
  void complete() throws IOException {
    disk.syncDirectory(path);
    disk.rename(path, home());
    complete = true;
    disk.syncDirectory(dataDir);
  }

  /**
   * The same where another directory has the name, which gets this one. Both are there if that is
   * broken off half-way: the next start goes on.
   */
  void replace(Path former) throws IOException {
    disk.syncDirectory(path);
    complete = true;
    disk.rename(home(), former);
    disk.syncDirectory(dataDir);
    disk.rename(path, home());
    disk.syncDirectory(dataDir);
  }

  private Path home() {
    return dataDir.resolve(ServerConfig.Identity.HOME);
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
