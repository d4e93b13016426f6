package dev.keelson.server.maintenance.space;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.work.ReportingRound;
import dev.keelson.machine.work.Worker;
import dev.keelson.server.health.MemberHealth.DiskLevel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The worker that looks at the disk ("keelson-disk"), so that growing writes are refused while the
 * log and the engine can still write: what they need to delete, compact and recover is kept back.
 */
public final class DiskWatch extends ReportingRound implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(DiskWatch.class);
  private static final long LOOK_NANOS = 1_000_000_000;
  private static final long MEBIBYTE = 1L << 20;
  private static final long MAX_RESERVE_BYTES = 1_024 * MEBIBYTE;
  private static final long MIN_RESERVE_BYTES = 256 * MEBIBYTE;
  private static final long MIN_DISK_BYTES = 64 * MEBIBYTE;
  private static final int RESERVE_SHARE = 20;
  private static final int SMALL_DISK_SHARE = 4;

  /** So much more than the reserve must be free again, in parts of it: no flapping. */
  private static final int RECOVERY_SHARE = 8;

  private final DiskSpace disk;
  private final Disk files;
  private final SpaceGuard guard;
  private final Worker worker;
  private boolean low;
  private boolean critical;

  /**
   * A watch, not started yet.
   *
   * @param failed is told why the worker ended before it was closed
   */
  public DiskWatch(
      DiskSpace disk, Disk files, SpaceGuard guard, Consumer<Throwable> failed, Worker worker) {
    super(failed);
    this.disk = disk;
    this.files = files;
    this.guard = guard;
    this.worker = worker;
  }

  public void start() {
    worker.start(this);
  }

  /**
   * What is kept back: a twentieth of the disk, 256 MiB to 1 GiB, never over a quarter of it. On a
   * disk that a file of the log would fill, nothing.
   */
  public static long reserveBytes(long totalBytes) {
    if (totalBytes < MIN_DISK_BYTES) {
      return 0;
    }
    long least = Math.min(MIN_RESERVE_BYTES, totalBytes / SMALL_DISK_SHARE);
    return Math.min(MAX_RESERVE_BYTES, Math.max(least, totalBytes / RESERVE_SHARE));
  }

  @Override
  public long run() {
    look();
    return LOOK_NANOS;
  }

  /** Looks once; a disk that does not answer stands as it did. */
  void look() {
    try {
      var volumes = disk.volumes();
      boolean now = volumes.stream().anyMatch(this::isLow);
      if (now != low) {
        log.warn("disk space is {} {}", now ? "low" : "sufficient again", volumes);
      }
      low = now;
      critical = volumes.stream().anyMatch(DiskWatch::isCritical);
      files.verifyPins();
    } catch (Disk.DirectoryReplacedException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    } catch (IOException e) {
      log.warn("failed to read the free disk space reason={}", e.toString());
    }
    guard.diskIs(critical ? DiskLevel.CRITICAL : low ? DiskLevel.LOW : DiskLevel.ENOUGH);
  }

  /** Half of a large reserve is left. A small one cannot be shared. */
  private static boolean isCritical(DiskSpace.Volume volume) {
    long reserve = reserveBytes(volume.totalBytes());
    return volume.usableBytes() < Math.min(reserve, Math.max(MIN_RESERVE_BYTES, reserve / 2));
  }

  /** Each by its own size: a small disk for the log is not low from the beginning. */
  private boolean isLow(DiskSpace.Volume volume) {
    long reserve = reserveBytes(volume.totalBytes());
    return volume.usableBytes() < (low ? reserve + reserve / RECOVERY_SHARE : reserve);
  }

  @Override
  public void close() {
    worker.close();
  }
}
