package dev.keelson.server.bootstrap.rejoin;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.server.cluster.MemberDirectory;
import dev.keelson.server.cluster.MemberFile;
import dev.keelson.storage.wal.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Data that a member can no longer use. Only an operator deletes it. */
public final class FormerData {
  private static final Logger log = LoggerFactory.getLogger(FormerData.class);
  private static final String ASIDE = MemberDirectory.HOME + ".lost";

  private FormerData() {}

  /** The first release's files are not in a directory of their own that could be renamed. */
  public static boolean canMoveAside(Path dataDir, MemberDirectory files) {
    return !files.home().equals(dataDir);
  }

  /** Leaves the data directory without a member. Can be interrupted, and run again. */
  public static void moveAside(Disk disk, Path dataDir, MemberDirectory files) throws IOException {
    boolean hasData = MemberFile.exists(disk, files.home());
    if (hasData) {
      DataDirectoryLock.requireFree(disk, files.home().resolve(DataDirectoryLock.FILE_NAME));
    }
    if (!files.holdsLog() && LogFiles.exist(disk, files.wal())) {
      LogFiles.putAside(disk, files.wal());
      log.warn("renamed this member's former WAL to *.lost in {}", files.wal());
    }
    if (hasData) {
      Path aside = dataDir.resolve(ASIDE);
      for (int number = 2; disk.exists(aside); number++) {
        aside = dataDir.resolve(ASIDE + "." + number);
      }
      disk.rename(files.home(), aside);
      disk.syncDirectory(dataDir);
      log.warn(
          "moved this member's former data to {}: delete it after the member has rejoined", aside);
    }
  }
}
