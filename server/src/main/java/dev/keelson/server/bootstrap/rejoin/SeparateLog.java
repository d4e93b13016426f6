package dev.keelson.server.bootstrap.rejoin;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.server.cluster.MemberDirectory;
import dev.keelson.server.cluster.MemberFile;
import dev.keelson.storage.wal.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A log with a directory of its own, which can be lost alone, or be all that is left. Neither half
 * of a member may go on or begin anew: together they had promised more than one of them knows
 * (MB-id).
 */
public final class SeparateLog {
  /** In the data directory once there is a log elsewhere. A crash before that loses nothing. */
  private static final String MADE = "MEMBER.log-elsewhere";

  private final Disk disk;
  private final Path dataDir;
  private final MemberDirectory files;

  /** The log of a member that does not run. */
  public SeparateLog(Disk disk, Path dataDir, MemberDirectory files) {
    this.disk = disk;
    this.dataDir = dataDir;
    this.files = files;
  }

  /** What is missing of this member, for the operator; empty if nothing is, or if it is new. */
  public Optional<String> missing() throws IOException {
    if (files.holdsLog()) {
      return Optional.empty();
    }
    boolean hasData = MemberFile.exists(disk, files.home());
    boolean hasLog = LogFiles.exist(disk, files.wal());
    if (hasLog && !hasData) {
      // Another member's, perhaps.
      DataDirectoryLock.requireFree(disk, files.wal().resolve(DataDirectoryLock.FILE_NAME));
      return Optional.of(
          "%s contains a member's WAL, but %s does not contain its store"
              .formatted(files.wal(), dataDir));
    }
    return !hasLog && wasMade()
        ? Optional.of(
            "%s contains a member's store, but %s does not contain its WAL"
                .formatted(dataDir, files.wal()))
        : Optional.empty();
  }

  /** Whether this member has ever run with its log in a separate directory. */
  public boolean wasMade() throws IOException {
    return disk.exists(files.home().resolve(MADE));
  }

  /** The log exists, durably: from now on it must not be missing. */
  public void noteMade() throws IOException {
    Path note = files.home().resolve(MADE);
    if (!files.holdsLog() && !disk.exists(note)) {
      try (var file = disk.open(note, Disk.Mode.CREATE)) {
        file.syncData();
      }
      disk.syncDirectory(files.home());
    }
  }
}
