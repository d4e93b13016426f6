package dev.keelson.machine.disk;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Separates a missing file, a failing disk and other errors. {@link Files#exists} and its relatives
 * return false for all of them.
 *
 * <p>Java hides the number of an error, and the C library may translate its text. So the decisions
 * rely on exception types and on probes.
 */
public final class StoredFiles {
  private static final Pattern NO_SPACE = Pattern.compile("No space left|[Qq]uota exceeded");

  /** These may have passed before a probe. A translated text then counts as a read error. */
  private static final Pattern NOT_THE_DISK =
      Pattern.compile(
          "Too many open files|Cannot allocate memory|Permission denied|Operation not permitted|"
              + NO_SPACE);

  /** The failed operation has closed its other files by the time of the probe. */
  private static final int PROBED_DESCRIPTORS = 16;

  private StoredFiles() {}

  /** Empty only if the file does not exist. */
  public static Optional<BasicFileAttributes> attributes(Path path, LinkOption... options)
      throws IOException {
    try {
      return Optional.of(Files.readAttributes(path, BasicFileAttributes.class, options));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (FileSystemException e) {
      if (isBelowAFile(path)) {
        return Optional.empty();
      }
      throw classified(path, e);
    }
  }

  public static boolean exists(Path path) throws IOException {
    return attributes(path).isPresent();
  }

  public static boolean isDirectory(Path path) throws IOException {
    return attributes(path).filter(BasicFileAttributes::isDirectory).isPresent();
  }

  /** Turns the failure of an open, a stat or a read into a read error, if the disk is the cause. */
  static IOException classified(Path path, IOException failure) {
    return switch (failure) {
      case NoSuchFileException unused -> failure;
      case NotDirectoryException unused -> failure;
      case AccessDeniedException unused -> failure;
      case ClosedChannelException unused -> failure;
      case Disk.DirectoryReplacedException unused -> failure;
      case Disk.ReadException unused -> failure;
      default ->
          isBelowAFile(path) || lacksResources(failure.getMessage())
              ? failure
              : new Disk.ReadException(path, failure);
    };
  }

  /** Whether a call has failed with this message for lack of descriptors, memory or rights. */
  public static boolean lacksResources(@Nullable String message) {
    return NOT_THE_DISK.matcher(String.valueOf(message)).find() || !canOpen(PROBED_DESCRIPTORS);
  }

  /** Supplements a probe of the free space, which does not show the quota of a user. */
  public static boolean namesLackOfSpace(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .anyMatch(cause -> NO_SPACE.matcher(String.valueOf(cause.getMessage())).find());
  }

  /**
   * Whether a directory could not be synced because its file system does not support that (EINVAL),
   * or because it may not be opened. Syncing /dev/null yields the local text of EINVAL.
   */
  public static boolean isRefusedSync(IOException failure) {
    try (var probe = FileChannel.open(Path.of("/dev/null"))) {
      probe.force(true);
    } catch (IOException unsupported) {
      if (Objects.equals(failure.getMessage(), unsupported.getMessage())) {
        return true;
      }
    }
    return failure instanceof AccessDeniedException;
  }

  /** By statfs: a FileStore is looked up among the mounts, and a chroot may show none for it. */
  public static long usableBytes(Path existing) {
    return usableBytes(existing.toFile().getTotalSpace(), existing.toFile().getUsableSpace());
  }

  /** A file system that does not report its size is assumed to have enough space. */
  public static long usableBytes(long totalBytes, long reportedBytes) {
    return totalBytes == 0 ? Long.MAX_VALUE : reportedBytes;
  }

  @SuppressWarnings("try") // the descriptor is only held open
  private static boolean canOpen(int descriptors) {
    try (var unused = FileChannel.open(Path.of("/dev/null"))) {
      return descriptors == 1 || canOpen(descriptors - 1);
    } catch (IOException e) {
      return e instanceof NoSuchFileException || e instanceof AccessDeniedException;
    }
  }

  /** ENOTDIR has no exception type of its own. */
  private static boolean isBelowAFile(Path path) {
    for (Path parent = path.getParent(); parent != null; parent = parent.getParent()) {
      if (Files.isRegularFile(parent)) {
        return true;
      }
    }
    return false;
  }
}
