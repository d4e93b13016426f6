package dev.keelson.machine.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * An open directory, with a path that leads to it wherever it is moved. That path is its descriptor
 * in {@code /proc}. Other systems keep the original path, and can only detect a move. Thread-safe.
 */
public final class PinnedDirectory implements AutoCloseable {
  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

  /** Differs between class loaders, which share the descriptors. */
  private static final AtomicInteger MARKS =
      new AtomicInteger(0x4000_0000 | (System.identityHashCode(PinnedDirectory.class) >>> 2));

  private final Path original;
  private final Path path;
  private final @Nullable FileChannel channel;
  private final Optional<Object> identity;

  /** The number of a closed descriptor is reused, so the last user closes it. */
  private final AtomicInteger users = new AtomicInteger(1);

  private volatile Optional<Object> lockFile = Optional.empty();

  private PinnedDirectory(Path original, Path path, @Nullable FileChannel channel)
      throws IOException {
    this.original = original;
    this.path = path;
    this.channel = channel;
    this.identity = identityOf(path);
  }

  public static PinnedDirectory open(Path directory) throws IOException {
    try {
      return pin(directory);
    } catch (IOException e) {
      throw StoredFiles.classified(directory, e);
    }
  }

  private static PinnedDirectory pin(Path directory) throws IOException {
    if (!Files.isDirectory(DESCRIPTORS)) {
      return new PinnedDirectory(directory, directory, null);
    }
    var channel = FileChannel.open(directory);
    try {
      return new PinnedDirectory(
          directory, pathOf(channel, directory.toRealPath()).orElse(directory), channel);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /** Java hides the descriptor's number, so this gives it a unique position, and looks for that. */
  private static Optional<Path> pathOf(FileChannel channel, Path realPath) {
    int mark = MARKS.incrementAndGet();
    try {
      channel.position(mark);
    } catch (IOException e) {
      return Optional.empty();
    }
    String[] numbers = Objects.requireNonNullElse(DESCRIPTORS.toFile().list(), new String[0]);
    for (int i = numbers.length - 1; i >= 0; i--) {
      Path candidate = DESCRIPTORS.resolve(numbers[i]);
      if (leadsTo(candidate, realPath) && hasPosition(numbers[i], mark)) {
        return Optional.of(candidate);
      }
    }
    return Optional.empty();
  }

  /** Does not follow the link, because the disk of another descriptor may hang. */
  private static boolean leadsTo(Path descriptor, Path realPath) {
    try {
      return Files.readSymbolicLink(descriptor).equals(realPath);
    } catch (IOException e) {
      return false; // closed since the listing
    }
  }

  private static boolean hasPosition(String descriptor, int position) {
    try (var lines = Files.newBufferedReader(Path.of("/proc/self/fdinfo", descriptor))) {
      return ("pos:\t" + position).equals(lines.readLine());
    } catch (IOException e) {
      return false; // closed since the listing
    }
  }

  /** Valid until this is closed. */
  public Path path() {
    return path;
  }

  /** The path as the operator knows it. */
  public Path original() {
    return original;
  }

  /** Rewrites the paths in an error message. */
  public String readable(@Nullable String message) {
    return String.valueOf(message).replace(path.toString(), original.toString());
  }

  /** Call it while this process holds the directory's lock file open. */
  public void recordLockFile() throws IOException {
    lockFile = identityOf(path.resolve(DataDirectoryLock.FILE_NAME));
  }

  /** Fails if other files were copied in. A lock file that is only deleted is no sign of that. */
  public void requireSameLockFile() throws IOException {
    var now = lockFile.isEmpty() ? lockFile : identityOf(path.resolve(DataDirectoryLock.FILE_NAME));
    if (now.isPresent() && !now.equals(lockFile)) {
      throw new Disk.DirectoryReplacedException(original);
    }
  }

  void requireInPlace() throws IOException {
    try {
      if (!identityOf(original).equals(identity)) {
        throw new Disk.DirectoryReplacedException(original);
      }
      requireSameLockFile();
    } catch (Disk.ReadException e) {
      // The check may be part of a write, whose failure must not count as a read error.
      throw new IOException("failed to check " + original + ": " + readable(e.getMessage()));
    }
  }

  private static Optional<Object> identityOf(Path path) throws IOException {
    return StoredFiles.attributes(path).map(BasicFileAttributes::fileKey);
  }

  /** Adds a user, who must close this too. */
  PinnedDirectory retain() {
    users.incrementAndGet();
    return this;
  }

  @Override
  public void close() {
    if (users.decrementAndGet() == 0 && channel != null) {
      try {
        channel.close();
      } catch (IOException e) {
        // Nothing was written through it.
      }
    }
  }
}
