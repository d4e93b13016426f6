package dev.keelson.machine.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The machine's own file system. Never mapped memory: a full disk must be an exception where it
 * happens. An interrupt closes the channel it meets, so threads that use this are not interrupted.
 * New files and directories are private to their owner.
 */
public final class PosixDisk implements Disk {
  private static final int PREALLOCATION_BYTES = 16 << 10;

  /** Lock files this disk has open, held or refused; guarded by itself, held for one open. */
  private final Map<Path, LockFile> lockFiles = new HashMap<>();

  private final DirectoryPins pins = new DirectoryPins();

  @Override
  public DiskFile open(Path file, Mode mode) throws IOException {
    Set<StandardOpenOption> options =
        switch (mode) {
          case READ -> Set.of(StandardOpenOption.READ);
          case WRITE -> Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE);
          case CREATE ->
              Set.of(
                  StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW);
        };
    try {
      return new PosixFile(file, pins.at(file, path -> PrivateFiles.open(path, options)));
    } catch (IOException e) {
      if (mode == Mode.WRITE) {
        open(file, Mode.READ).close(); // reports a read error, unless only writing fails
      }
      throw mode == Mode.READ ? StoredFiles.classified(file, e) : e;
    }
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return StoredFiles.exists(path);
  }

  @Override
  public boolean isLinkOrMount(Path path) throws IOException {
    var own = StoredFiles.attributes(path, LinkOption.NOFOLLOW_LINKS);
    return own.filter(BasicFileAttributes::isSymbolicLink).isPresent()
        || MountPoints.contains(path);
  }

  @Override
  @SuppressWarnings("StreamResourceLeak") // closed here, after the method reference returns it
  public List<String> list(Path directory) throws IOException {
    try (var paths = pins.at(directory, Files::list)) {
      return paths.map(path -> path.getFileName().toString()).sorted().toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw StoredFiles.classified(directory, e);
    } catch (UncheckedIOException e) {
      throw StoredFiles.classified(directory, Objects.requireNonNull(e.getCause()));
    }
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    change(directory, PrivateFiles::createDirectories);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    // Without ATOMIC_MOVE Java may silently copy.
    change(
        from,
        source -> change(to, target -> Files.move(source, target, StandardCopyOption.ATOMIC_MOVE)));
  }

  @Override
  public void link(Path existing, Path added) throws IOException {
    change(existing, source -> change(added, target -> linkOrCopy(source, target)));
  }

  /** Creates a symbolic link. Unlike {@link #link}, this never changes or copies the file. */
  public void symlink(Path existing, Path added) throws IOException {
    change(added, link -> Files.createSymbolicLink(link, existing.toAbsolutePath()));
  }

  private static void linkOrCopy(Path existing, Path added) throws IOException {
    try {
      Files.createLink(added, existing);
    } catch (FileSystemException e) {
      if (StoredFiles.attributes(existing).filter(BasicFileAttributes::isRegularFile).isEmpty()
          || StoredFiles.exists(added)) {
        throw e;
      }
      // A link would share the synced content of the original.
      try (var copy = FileChannel.open(Files.copy(existing, added))) {
        copy.force(true);
      }
    }
  }

  @Override
  public void delete(Path file) throws IOException {
    change(file, Files::delete);
  }

  @Override
  public void deleteTree(Path directory) throws IOException {
    change(directory, unused -> pins.remove(directory));
    change(directory, PosixDisk::deleteAll);
  }

  private static void deleteAll(Path directory) throws IOException {
    if (!StoredFiles.exists(directory)) {
      return;
    }
    Files.walkFileTree(
        directory,
        new SimpleFileVisitor<Path>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException failure)
              throws IOException {
            if (failure != null) {
              throw failure;
            }
            Files.delete(visited);
            return FileVisitResult.CONTINUE;
          }
        });
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    try (var channel = pins.at(directory, FileChannel::open)) {
      channel.force(true);
    }
  }

  @Override
  public long usableBytes(Path path) throws IOException {
    Path existing = path.toAbsolutePath();
    for (Path parent = existing.getParent(); parent != null; parent = existing.getParent()) {
      if (StoredFiles.exists(existing)) {
        break;
      }
      existing = parent;
    }
    return StoredFiles.usableBytes(existing);
  }

  @Override
  public AutoCloseable lock(Path file) throws IOException {
    synchronized (lockFiles) {
      Path key = file.toAbsolutePath().normalize();
      LockFile lockFile = lockFiles.get(key);
      if (lockFile == null) {
        lockFile =
            new LockFile(
                PrivateFiles.open(
                    file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE)));
        lockFiles.put(key, lockFile);
      }
      if (lockFile.held || !lockFile.tryLock()) {
        throw new DirectoryLockedException(file);
      }
      return () -> {
        pins.remove(file.resolveSibling(""));
        unlock(key);
      };
    }
  }

  @Override
  public void pin(Path directory) throws IOException {
    Path own = directory.toAbsolutePath().normalize();
    for (Path path = own; path != null; path = path.getParent()) {
      if (isLocked(path)) {
        pins.add(directory, path.equals(own));
        return;
      }
    }
  }

  private boolean isLocked(Path directory) {
    synchronized (lockFiles) {
      var lockFile = lockFiles.get(directory.resolve(DataDirectoryLock.FILE_NAME));
      return lockFile != null && lockFile.held;
    }
  }

  @Override
  public void verifyPins() throws IOException {
    pins.verify();
  }

  @FunctionalInterface
  private interface Change {
    void apply(Path path) throws IOException;
  }

  private void change(Path path, Change change) throws IOException {
    var unused =
        pins.at(
            path,
            pinned -> {
              change.apply(pinned);
              return pinned;
            });
  }

  private void unlock(Path key) throws IOException {
    synchronized (lockFiles) {
      LockFile lockFile = lockFiles.remove(key);
      if (lockFile != null) {
        lockFile.channel.close();
      }
    }
  }

  /**
   * A lock file that was opened once. A refused one stays open: POSIX drops a process's lock when
   * any descriptor of the file is closed, and the holder may be another disk of this JVM.
   */
  private static final class LockFile {
    private final FileChannel channel;
    private boolean held;

    LockFile(FileChannel channel) {
      this.channel = channel;
    }

    boolean tryLock() throws IOException {
      try {
        FileLock lock = channel.tryLock();
        held = lock != null;
      } catch (OverlappingFileLockException e) {
        held = false;
      }
      return held;
    }
  }

  private record PosixFile(Path path, FileChannel channel) implements DiskFile {
    @Override
    public long size() throws IOException {
      try {
        return channel.size();
      } catch (IOException e) {
        throw StoredFiles.classified(path, e);
      }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      int total = 0;
      while (target.hasRemaining()) {
        int read = readOnce(target, position + total);
        if (read < 0) {
          break;
        }
        total += read;
      }
      return total;
    }

    private int readOnce(ByteBuffer target, long position) throws IOException {
      try {
        return channel.read(target, position);
      } catch (IOException e) {
        throw StoredFiles.classified(path, e);
      }
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      long next = position;
      while (source.hasRemaining()) {
        next += channel.write(source, next);
      }
    }

    /**
     * Linux caches a large write in large folios, and a later small write dirties a whole folio.
     */
    @Override
    public void preallocate(ByteBuffer zeros, long position) throws IOException {
      for (long next = position; zeros.hasRemaining(); next += PREALLOCATION_BYTES) {
        int length = Math.min(PREALLOCATION_BYTES, zeros.remaining());
        write(zeros.slice(zeros.position(), length), next);
        zeros.position(zeros.position() + length);
      }
    }

    @Override
    public void truncate(long size) throws IOException {
      channel.truncate(size);
    }

    @Override
    public void syncData() throws IOException {
      channel.force(false);
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
