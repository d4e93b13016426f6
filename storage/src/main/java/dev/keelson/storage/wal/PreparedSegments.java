package dev.keelson.storage.wal;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.DiskFile;
import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the next segment's file with zeros while the present one is being written, so that no
 * sync of the log waits for the file system to allocate. Works in small steps with a sync each: a
 * sync of the writer meets one of them at most. Also closes deleted segments, which frees their
 * blocks. The disk may discard those at once, so it gets time for syncs between two segments.
 */
final class PreparedSegments implements SegmentSource, Round {
  private static final Logger LOG = LoggerFactory.getLogger(PreparedSegments.class);
  private static final int MAX_DELETED = 16;
  private static final long FREE_PAUSE_NANOS = 20_000_000;

  private final Disk disk;
  private final Path directory;
  private final WalConfig config;
  private final SegmentsOnDemand onDemand;
  private final AtomicReference<@Nullable Blank> ready = new AtomicReference<>();
  private final BlockingQueue<DiskFile> deleted = new ArrayBlockingQueue<>(MAX_DELETED);
  private final Consumer<Throwable> failed;
  private final Worker worker;
  private volatile boolean wanted;
  private volatile boolean stopped;

  /** Whether the worker has just closed a segment, and will continue after its pause. */
  private volatile boolean freeing;

  private boolean started;
  private int prepared;

  /** Reused, because only a full garbage collection would free it. */
  private @Nullable ByteBuffer zeros;

  /**
   * Prepares segments for one log.
   *
   * @param failed is called with the cause if the worker ends before it was closed
   */
  PreparedSegments(
      Disk disk, Path directory, WalConfig config, Consumer<Throwable> failed, Worker worker) {
    this.disk = disk;
    this.directory = directory;
    this.config = config;
    this.onDemand = new SegmentsOnDemand(disk, directory);
    this.failed = failed;
    this.worker = worker;
  }

  @Override
  public Blank take() throws IOException {
    Blank blank = ready.getAndSet(null);
    return blank != null ? blank : onDemand.take();
  }

  @Override
  public void expectDemand() {
    if (wanted || ready.get() != null) {
      return;
    }
    wanted = true;
    expectDeletions();
    worker.wake();
  }

  @Override
  public void expectDeletions() {
    if (!started) {
      started = true;
      worker.start(this);
    }
  }

  @Override
  public void delete(Path segment) throws IOException {
    var file = started ? openIfReadable(segment) : null;
    try {
      disk.delete(segment);
    } finally {
      if (file != null && !deleted.offer(file)) {
        file.close();
      } else if (file != null && !freeing) {
        worker.wake();
      }
    }
  }

  private @Nullable DiskFile openIfReadable(Path segment) {
    try {
      return disk.open(segment, Disk.Mode.READ);
    } catch (IOException e) {
      return null;
    }
  }

  private static void free(DiskFile segment) {
    try {
      segment.close();
    } catch (IOException e) {
      LOG.warn("failed to close a deleted WAL segment: error={}", e.toString());
    }
  }

  @Override
  public long run() {
    var segment = deleted.poll();
    freeing = segment != null;
    if (segment != null) {
      free(segment); // first, because the next segment may need its disk space
    }
    if (wanted) {
      prepare(directory.resolve("prepared-" + prepared++ + TEMPORARY_SUFFIX));
      wanted = false;
    }
    return freeing ? FREE_PAUSE_NANOS : WHEN_WOKEN;
  }

  @Override
  public boolean hasWork() {
    return wanted || (!freeing && !deleted.isEmpty());
  }

  private void prepare(Path path) {
    try {
      ready.set(fill(path));
    } catch (IOException e) {
      // No failure of the log: the writer creates its own segment, and fails there if it must.
      LOG.warn("failed to preallocate the next WAL segment: file={} error={}", path, e.toString());
    }
  }

  @Override
  public void failed(Throwable cause) {
    failed.accept(cause); // not a failure of the disk, which is handled above
  }

  private Blank fill(Path path) throws IOException {
    DiskFile file = disk.open(path, Disk.Mode.CREATE);
    try {
      if (zeros == null) {
        zeros = ByteBuffer.allocateDirect(config.allocationBytes());
      }
      long size = 0;
      while (size < config.segmentBytes() && !stopped) {
        zeros.clear().limit((int) Math.min(zeros.capacity(), config.segmentBytes() - size));
        file.preallocate(zeros, size);
        file.syncData();
        size += zeros.limit();
      }
      return new Blank(path, file);
    } catch (IOException e) {
      file.close();
      disk.delete(path);
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    stopped = true;
    worker.close();
    deleted.forEach(PreparedSegments::free);
    deleted.clear();
    Blank unused = ready.getAndSet(null);
    if (unused != null) {
      unused.file().close();
      disk.delete(unused.path());
    }
  }
}
