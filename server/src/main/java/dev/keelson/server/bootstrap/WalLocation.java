package dev.keelson.server.bootstrap;

import dev.keelson.machine.disk.Disk;
import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.rejoin.SeparateLog;
import dev.keelson.server.cluster.MemberDirectory;
import dev.keelson.server.cluster.MemberFile;
import dev.keelson.storage.wal.LogFiles;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Refuses a start without the member's WAL, for example after {@code --wal-dir} was added or
 * removed. A new, empty WAL would match a store that has never been flushed, and acknowledged
 * writes would be lost.
 */
public final class WalLocation {
  /** Created once the WAL exists, and before the member accepts a write or casts a vote. */
  private static final String CREATED = "MEMBER.wal-created";

  private WalLocation() {}

  /** Records that the WAL exists. A crash before this loses nothing, so it may be created again. */
  public static void recordCreated(Disk disk, MemberDirectory files) throws StartException {
    Path marker = files.home().resolve(CREATED);
    try {
      if (!disk.exists(marker)) {
        try (var file = disk.open(marker, Disk.Mode.CREATE)) {
          file.syncData();
        }
        disk.syncDirectory(files.home());
      }
    } catch (IOException e) {
      throw MemberStorage.refusal(e, files.home());
    }
  }

  static void requireUnchanged(Disk disk, MemberDirectory files, SeparateLog separate)
      throws IOException, StartException {
    if (!MemberFile.exists(disk, files.home()) || LogFiles.exist(disk, files.wal())) {
      return;
    }
    Path standard = files.home().resolve(MemberDirectory.LOG);
    if (separate.wasMade()) {
      if (files.holdsLog()) {
        throw new CorruptDataException(
            "%s holds no WAL, and this member ran with --wal-dir".formatted(files.wal()),
            "set --wal-dir as before, or move the files of that directory to " + files.wal());
      }
    } else if (LogFiles.exist(disk, standard)) {
      throw new CorruptDataException(
          "--wal-dir=%s holds no WAL, and this member's WAL is in %s"
              .formatted(files.wal(), standard),
          "remove --wal-dir, or move the files of that directory to " + files.wal());
    } else if (disk.exists(files.home().resolve(CREATED))) {
      throw new CorruptDataException(
          files.wal() + " holds no WAL: part of the data was lost or replaced");
    }
  }
}
