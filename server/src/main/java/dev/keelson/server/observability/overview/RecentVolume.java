package dev.keelson.server.observability.overview;

import dev.keelson.machine.work.ThreadPool;
import dev.keelson.server.maintenance.space.DiskSpace;
import dev.keelson.server.maintenance.space.DiskSpace.Volume;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The size of the data directory's disk. A hung disk blocks this query too, so it runs on its own
 * thread, and at most one is in progress. Confined to one thread.
 */
final class RecentVolume {
  private static final long WAIT_MILLIS = 200;

  private final DiskSpace disk;
  private CompletableFuture<Optional<Volume>> query =
      CompletableFuture.completedFuture(Optional.empty());

  RecentVolume(DiskSpace disk) {
    this.disk = disk;
  }

  /** Empty if the disk fails or does not respond in time. */
  Optional<Volume> get() {
    if (!query.isDone()) {
      return Optional.empty();
    }
    try {
      query =
          CompletableFuture.supplyAsync(
              this::read, task -> ThreadPool.startDaemon("keelson-overview-disk", task));
    } catch (RejectedExecutionException e) {
      return Optional.empty();
    }
    return query
        .copy()
        .completeOnTimeout(Optional.empty(), WAIT_MILLIS, TimeUnit.MILLISECONDS)
        .join();
  }

  private Optional<Volume> read() {
    try {
      return disk.volumes().stream().findFirst();
    } catch (IOException e) {
      return Optional.empty(); // The thread that watches the disk logs the failure.
    }
  }
}
