package dev.keelson.machine.disk;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;

/**
 * The file system as storage uses it. A created, renamed or deleted name is durable only after
 * {@link #syncDirectory} of its parent. Thread-safe.
 */
public interface Disk {

  /** How a file is opened. */
  enum Mode {
    READ,
    /** Reads and writes an existing file. */
    WRITE,
    /** Reads and writes a file that must not exist yet. */
    CREATE
  }

  DiskFile open(Path file, Mode mode) throws IOException;

  /** False only if the file is missing. Any other error is thrown. */
  boolean exists(Path path) throws IOException;

  /** Whether the name is a symbolic link, or a volume is mounted there. */
  default boolean isLinkOrMount(Path path) throws IOException {
    return false;
  }

  /** The names in a directory, ascending; empty if there is no such directory. */
  List<String> list(Path directory) throws IOException;

  void createDirectories(Path directory) throws IOException;

  /** Atomic; replaces a file of the new name, never a directory that is not empty. */
  void rename(Path from, Path to) throws IOException;

  /** A second name for a file's content, or a copy on a file system without hard links. */
  void link(Path existing, Path added) throws IOException;

  void delete(Path file) throws IOException;

  /** Deletes a directory and all below it; nothing if it does not exist. */
  void deleteTree(Path directory) throws IOException;

  void syncDirectory(Path directory) throws IOException;

  /** Bytes this process may still write on the path's disk; the maximum if it reports no size. */
  long usableBytes(Path path) throws IOException;

  /**
   * Takes a lock that ends with the process.
   *
   * @throws DirectoryLockedException if another process holds it
   */
  AutoCloseable lock(Path file) throws IOException;

  /**
   * From now on, paths in this directory never lead to another one that takes its name. Operations
   * on them fail instead. Applies only to a locked directory and those inside it, until the lock is
   * released or this disk deletes the directory.
   */
  default void pin(Path directory) throws IOException {}

  /**
   * Checks all pinned directories.
   *
   * @throws DirectoryReplacedException if another process has moved one
   */
  default void verifyPins() throws IOException {}

  /** Another process has moved, replaced or deleted a directory that is in use. */
  final class DirectoryReplacedException extends IOException {
    private static final long serialVersionUID = 1;

    DirectoryReplacedException(Path directory) {
      super(
          directory
              + " was moved, replaced or deleted while the member was running. Put the data that"
              + " you want to use there, and start the member again");
    }
  }

  /** The disk has failed to open, stat, list or read a file. That may be temporary. */
  final class ReadException extends IOException {
    private static final long serialVersionUID = 1;

    public ReadException(Path file, IOException cause) {
      super(
          "failed to read %s: %s"
              .formatted(
                  file,
                  cause instanceof FileSystemException named
                      ? named.getReason()
                      : cause.getMessage()),
          cause);
    }
  }

  /** Another process works in this directory. */
  final class DirectoryLockedException extends IOException {
    private static final long serialVersionUID = 1;

    public DirectoryLockedException(Path file) {
      super(file.toAbsolutePath().getParent() + " is in use by another process");
    }
  }
}
