package dev.keelson.server.backup;

import dev.keelson.machine.disk.PosixDisk;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;

/** {@code TMPDIR}, as the location for a command's downloaded or decrypted backups. */
public final class Scratch implements Closeable {
  private final BackupDirectory directory = new BackupDirectory(new PosixDisk(), path());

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

  public BackupDirectory directory() {
    return directory;
  }

  @Override
  public void close() throws IOException {
    directory.close();
  }
}
