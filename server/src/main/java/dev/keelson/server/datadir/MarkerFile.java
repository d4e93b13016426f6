package dev.keelson.server.datadir;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The small files that describe a member, next to its store. Every change is durable when its
 * method returns.
 */
enum MarkerFile {
  /** See {@link MemberFile}. */
  MEMBER("MEMBER"),
  /** See {@link RejoinMarker}. */
  REJOINING("MEMBER.returns"),
  REJOIN_PEERS("MEMBER.returns-to"),
  /** Created with the WAL, before the member accepts a write or casts a vote. */
  WAL_CREATED("MEMBER.wal-created"),
  /** The member has run with a WAL outside its directory. */
  WAL_ELSEWHERE("MEMBER.log-elsewhere"),
  /** See {@link PeerIncarnations}. */
  PEERS("PEERS"),
  /** See {@link DataMove}. */
  MOVING("MOVING"),
  /** See {@link InstallMarker}. */
  INSTALLING("INSTALLING"),
  /** The store is corrupt or differs from the cluster's. Holds the reason, without a checksum. */
  DIVERGED("DIVERGED"),
  /** See {@link CorruptionMarker}. */
  CORRUPT("CORRUPT"),
  /** How 0.3.0 barred corrupt data. Only deleted. */
  CORRUPT_STOPPED("CORRUPT.stopped"),

  /** See {@link Exclusion}. */
  EXCLUDED("EXCLUDED"),
  /** How release 34c18d46 marked a false start. Only read and deleted. */
  REFUSED("REFUSED"),
  /** The last start had {@code --force-new-cluster}. */
  FORCED("FORCED");

  private static final int MAX_BYTES = 64 << 10;

  private final String fileName;

  MarkerFile(String fileName) {
    this.fileName = fileName;
  }

  String fileName() {
    return fileName;
  }

  /** Whether a first start may leave a file of this name if it stops before writing MEMBER. */
  static boolean precedesMember(String name) {
    return name.equals(DataDirectoryLock.FILE_NAME) || name.startsWith(MEMBER.fileName);
  }

  Path in(Path home) {
    return home.resolve(fileName);
  }

  boolean exists(Disk disk, Path home) throws IOException {
    return disk.exists(in(home));
  }

  /** The content, unchecked; empty if the file does not exist. */
  Optional<String> readText(Disk disk, Path home) throws IOException {
    if (!exists(disk, home)) {
      return Optional.empty();
    }
    var buffer = ByteBuffer.allocate(MAX_BYTES);
    try (var file = disk.open(in(home), Disk.Mode.READ)) {
      file.read(buffer, 0);
    }
    return Optional.of(new String(buffer.array(), 0, buffer.position(), UTF_8));
  }

  /** The lines that {@link #write} stored; empty if the file does not exist. */
  Optional<List<String>> read(Disk disk, Path home) throws IOException {
    var text = readText(disk, home);
    return text.isEmpty()
        ? Optional.empty()
        : Optional.of(LineChecksum.opened(in(home), text.get()).lines().toList());
  }

  /** Replaces the file atomically with these lines and their checksum. */
  void write(Disk disk, Path home, List<String> lines) throws IOException {
    var failure = tryWrite(disk, home, lines);
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  /**
   * As {@link #write}, but returns the error if the disk rejects the content, as a full one does.
   */
  Optional<IOException> tryWrite(Disk disk, Path home, List<String> lines) throws IOException {
    Path temporary = home.resolve(fileName + ".new");
    if (disk.exists(temporary)) {
      disk.delete(temporary);
    }
    var text = lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    try (var file = disk.open(temporary, Disk.Mode.CREATE)) {
      try {
        file.write(UTF_8.encode(LineChecksum.sealed(text)), 0);
      } catch (IOException e) {
        return Optional.of(e);
      }
      file.syncData();
    }
    disk.rename(temporary, in(home));
    disk.syncDirectory(home);
    return Optional.empty();
  }

  /**
   * Creates a marker that counts by its existence, unless it exists. It is written in place, so
   * that it also exists if a full disk rejects the text.
   */
  void create(Disk disk, Path home, String text) throws IOException {
    if (exists(disk, home)) {
      return;
    }
    try (var file = disk.open(in(home), Disk.Mode.CREATE)) {
      if (!text.isEmpty()) {
        file.write(UTF_8.encode(text), 0);
      }
      file.syncData();
    }
    disk.syncDirectory(home);
  }

  void delete(Disk disk, Path home) throws IOException {
    if (exists(disk, home)) {
      disk.delete(in(home));
      disk.syncDirectory(home);
    }
  }
}
