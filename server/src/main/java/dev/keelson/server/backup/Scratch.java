package dev.keelson.server.backup;

import dev.keelson.etcd.bolt.OpenFile;
import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.disk.UnlinkedFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;

/** Temporary copies of downloaded or decrypted backups. A command keeps them in {@code TMPDIR}. */
public final class Scratch {
  /** Each chunk is synced, because a WAL sync on the same disk waits for all pending writes. */
  private static final int CHUNK_BYTES = 4 << 20;

  private Scratch() {}

  /**
   * A temporary file cannot be written. It is unchecked, so that no reader takes it for a fault of
   * the backup and falls back to an older one.
   */
  public static final class UnusableException extends UncheckedIOException {
    private static final long serialVersionUID = 1L;

    UnusableException(Path directory, IOException cause) {
      this(new IOException(describe(directory, cause), cause));
    }

    private UnusableException(IOException described) {
      super(described.getMessage(), described);
    }

    private static String describe(Path directory, IOException cause) {
      String reason =
          switch (cause) {
            case AccessDeniedException unused -> "permission denied";
            case NoSuchFileException unused -> "no such directory";
            default -> cause.getMessage();
          };
      String remedy =
          directory.equals(path())
              ? "Set TMPDIR to a writable directory with space"
              : "The directory must be writable and have space";
      return "failed to write a temporary file in %s: %s. %s for one full backup"
          .formatted(directory, reason, remedy);
    }
  }

  /** The directory that {@code TMPDIR} names, or else the platform's default. */
  public static Path path() {
    String named = Objects.requireNonNullElse(System.getenv("TMPDIR"), "");
    return Path.of(named.isEmpty() ? System.getProperty("java.io.tmpdir") : named);
  }

  /** It holds no open file, and need not be closed. */
  public static BackupDirectory directory() {
    return new BackupDirectory(new PosixDisk(), path());
  }

  /**
   * Copies a downloaded or decrypted backup to a private file. The file is unlinked before the
   * first write, so that nothing remains even if the process is killed.
   *
   * @param name of the original, for messages
   * @throws IOException only if the content cannot be read
   * @throws UnusableException if the copy cannot be written
   */
  static OpenFile copy(Path name, InputStream content, Disk disk, Path directory)
      throws IOException {
    FileChannel copy = create(disk, directory);
    try {
      var chunk = new byte[CHUNK_BYTES];
      int length;
      while ((length = content.readNBytes(chunk, 0, chunk.length)) > 0) {
        append(copy, ByteBuffer.wrap(chunk, 0, length), directory);
      }
      return new OpenFile(name, copy);
    } catch (IOException | RuntimeException e) {
      copy.close();
      throw e;
    }
  }

  private static FileChannel create(Disk disk, Path directory) {
    try {
      if (!disk.exists(directory)) {
        disk.createDirectories(directory);
      }
      return UnlinkedFile.create(directory, "keelson-backup");
    } catch (IOException e) {
      throw new UnusableException(directory, e);
    }
  }

  private static void append(FileChannel copy, ByteBuffer chunk, Path directory) {
    try {
      while (chunk.hasRemaining()) {
        int unused = copy.write(chunk);
      }
      copy.force(false);
    } catch (IOException e) {
      throw new UnusableException(directory, e);
    }
  }
}
