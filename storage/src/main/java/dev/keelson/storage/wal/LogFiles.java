package dev.keelson.storage.wal;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The segments of a log that is not opened, as files. */
public final class LogFiles {
  /** What the names of segments end with that count no more. */
  private static final String ASIDE_SUFFIX = ".lost";

  private LogFiles() {}

  /** Whether a file starts as Keelson's segments do. etcd's segments have the same names. */
  public static boolean isOwnSegment(Disk disk, Path file) throws IOException {
    try (var opened = disk.open(file, Disk.Mode.READ)) {
      var magic = ByteBuffer.allocate(Long.BYTES);
      return opened.read(magic, 0) == Long.BYTES && magic.getLong(0) == SegmentHeader.MAGIC;
    }
  }

  /** Whether a WAL has written this file: a current, former or future segment, or the lock. */
  public static boolean isWalFile(String name) {
    return name.equals(DataDirectoryLock.FILE_NAME)
        || name.equals(SyncedEnd.FILE_NAME)
        || name.matches("[0-9a-f]{16}-[0-9a-f]{16}\\.wal.*|(new|prepared-\\d+)\\.tmp");
  }

  /** The member that the first segment's header names; empty if there is no valid one. */
  public static Optional<WalIdentity> identity(Disk disk, Path directory) throws IOException {
    var first =
        disk.list(directory).stream().filter(name -> name.endsWith(SegmentName.SUFFIX)).findFirst();
    if (first.isEmpty()) {
      return Optional.empty();
    }
    var bytes = ByteBuffer.allocate(SegmentHeader.BYTES);
    try (var file = disk.open(directory.resolve(first.get()), Disk.Mode.READ)) {
      file.read(bytes, 0);
    }
    return SegmentHeader.decode(bytes.flip()) instanceof SegmentHeader.Reading.Valid(var header)
        ? Optional.of(header.identity())
        : Optional.empty();
  }

  public static boolean exist(Disk disk, Path directory) throws IOException {
    return disk.exists(directory)
        && disk.list(directory).stream().anyMatch(name -> name.endsWith(SegmentName.SUFFIX));
  }

  /**
   * Leaves the directory without a log. What it had stays under other names, and overwrites no log
   * that was put aside earlier. Can be interrupted, and run again.
   *
   * @throws Disk.DirectoryLockedException if a process uses the log
   */
  public static void putAside(Disk disk, Path directory) throws IOException {
    if (!exist(disk, directory)) {
      return;
    }
    DataDirectoryLock.requireFree(disk, directory.resolve(DataDirectoryLock.FILE_NAME));
    var names = disk.list(directory);
    var segments = names.stream().filter(name -> name.endsWith(SegmentName.SUFFIX)).toList();
    String suffix = ASIDE_SUFFIX;
    for (int number = 2; anyEndsWith(names, suffix); number++) {
      suffix = ASIDE_SUFFIX + "." + number;
    }
    for (String name : segments) {
      disk.rename(directory.resolve(name), directory.resolve(name + suffix));
    }
    disk.syncDirectory(directory);
    SyncedEnd.delete(disk, directory);
  }

  private static boolean anyEndsWith(List<String> names, String suffix) {
    return names.stream().anyMatch(name -> name.endsWith(suffix));
  }
}
