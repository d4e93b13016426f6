package dev.keelson.server.bootstrap;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.work.ThreadPool;
import dev.keelson.server.backup.BackupPlaces;
import dev.keelson.server.config.BackupLocation;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks for backups before a member starts a new cluster ("keelson-backup-search"). */
public final class BackupSearch {
  private static final Logger log = LoggerFactory.getLogger(BackupSearch.class);

  private BackupSearch() {}

  /**
   * Returns the name of the location if it holds backups. A location that cannot be listed in time
   * counts as empty, because a backup problem must not keep a cluster from starting.
   */
  public static Optional<String> find(BackupLocation location, Disk disk, Duration timeout) {
    var search =
        new FutureTask<Optional<String>>(
            () -> {
              try (var place = BackupPlaces.open(location, disk)) {
                return BackupPlaces.hasBackups(place)
                    ? Optional.of(place.toString())
                    : Optional.empty();
              }
            });
    // Neither a socket nor a hung network file system is sure to react to an interrupt.
    ThreadPool.startDaemon("keelson-backup-search", search);
    try {
      return search.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      return unknown(String.valueOf(e.getCause()));
    } catch (TimeoutException e) {
      return unknown("no response within " + timeout.toSeconds() + " s");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return unknown("interrupted");
    } finally {
      search.cancel(true);
    }
  }

  private static Optional<String> unknown(String cause) {
    log.warn(
        "failed to check --backup-dir for backups of an earlier cluster, continuing: {}", cause);
    return Optional.empty();
  }
}
