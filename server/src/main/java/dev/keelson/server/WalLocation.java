package dev.keelson.server;

import dev.keelson.machine.disk.Disk;
import dev.keelson.server.cluster.MemberDirectory;
import dev.keelson.server.cluster.MemberFile;
import dev.keelson.server.rejoin.SeparateLog;
import dev.keelson.storage.wal.LogFiles;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Refuses a start after {@code --wal-dir} was added or removed without moving the WAL. A new, empty
 * WAL would match a store that has never been flushed, and acknowledged writes would be lost.
 */
final class WalLocation {
  private WalLocation() {}

  static void requireUnchanged(Disk disk, MemberDirectory files, SeparateLog separate)
      throws IOException, StartException {
    if (!MemberFile.exists(disk, files.home()) || LogFiles.exist(disk, files.wal())) {
      return;
    }
    Path standard = files.home().resolve(MemberDirectory.LOG);
    if (separate.wasMade()) {
      if (files.holdsLog()) {
        throw new DamagedDataException(
            "%s holds no WAL, and this member ran with --wal-dir".formatted(files.wal()),
            "set --wal-dir as before, or move the files of that directory to " + files.wal());
      }
    } else if (LogFiles.exist(disk, standard)) {
      throw new DamagedDataException(
          "--wal-dir=%s holds no WAL, and this member's WAL is in %s"
              .formatted(files.wal(), standard),
          "remove --wal-dir, or move the files of that directory to " + files.wal());
    }
  }
}
