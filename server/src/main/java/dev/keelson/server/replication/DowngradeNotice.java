package dev.keelson.server.replication;

import dev.keelson.server.cluster.version.ClusterVersion;
import dev.keelson.server.datadir.DataDirectory;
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
      Supplier<ClusterVersion> versions, DataDirectory directory) {
    var logged = new AtomicLong();
    return () -> {
      var version = versions.get();
      if (!directory.hasFirstLayout()
          && version.target() == ClusterVersion.OLDEST
          && logged.getAndSet(version.downgrade()) != version.downgrade()) {
        log.warn(
            "downgrade enabled: start version 3.6 of this member with --data-dir={}",
            directory.home());
      }
      return version;
    };
  }
}
