package dev.keelson.server.cluster.version;

import dev.keelson.machine.disk.Disk;
import dev.keelson.server.cluster.MemberDirectory;
import dev.keelson.server.cluster.MemberFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the {@code --data-dir} that a member needs after a downgrade to 3.6. That version expects
 * the member's files in the data directory itself, not in {@code member/}.
 */
public final class DowngradeNotice {
  private static final Logger log = LoggerFactory.getLogger(DowngradeNotice.class);

  private DowngradeNotice() {}

  /** Returns the same versions, and logs the notice once for each downgrade that it sees. */
  public static Supplier<ClusterVersion> logging(
      Supplier<ClusterVersion> versions, Disk disk, Path dataDir) {
    var logged = new AtomicLong();
    return () -> {
      var version = versions.get();
      if (version.target() == ClusterVersion.OLDEST
          && logged.getAndSet(version.downgrade()) != version.downgrade()) {
        logFor(disk, dataDir.resolve(MemberDirectory.HOME));
      }
      return version;
    };
  }

  private static void logFor(Disk disk, Path home) {
    try {
      if (MemberFile.exists(disk, home)) {
        log.warn("downgrade enabled: start version 3.6 of this member with --data-dir={}", home);
      }
    } catch (IOException e) {
      log.warn("failed to check the data directory for the downgrade: {}", e.toString());
    }
  }
}
