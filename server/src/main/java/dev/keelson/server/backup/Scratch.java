package dev.keelson.server.backup;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.PosixDisk;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;

/**
 * A temporary directory for a command's downloaded or decrypted backups. It is created on first
 * use, and deleted on close and on Ctrl-C.
 */
public final class Scratch implements Closeable {
  private final Disk disk = new PosixDisk();
  private final Path path =
      Path.of(
          Objects.requireNonNullElse(System.getenv("TMPDIR"), System.getProperty("java.io.tmpdir")),
          "keelson-backup-" + UUID.randomUUID());
  private final Thread hook = Thread.ofPlatform().name("keelson-cleanup").unstarted(this::delete);

  public Scratch() {
    Runtime.getRuntime().addShutdownHook(hook);
  }

  public BackupDirectory directory() {
    return new BackupDirectory(disk, path);
  }

  private void delete() {
    try {
      disk.deleteTree(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    try {
      var unused = Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException ignored) {
      return; // the process is exiting, and the hook is running
    }
    disk.deleteTree(path);
  }
}
