package dev.keelson.server.support;

import dev.keelson.machine.work.ReportingRound;
import dev.keelson.machine.work.Worker;
import dev.keelson.machine.work.Workers;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Runs reads that may wait for the disk, so that a slow one does not delay the others. A further
 * worker is woken or started only while all earlier ones are in a read. Callers limit what they
 * queue. Thread-safe.
 */
public final class ReadWorkers implements Executor, AutoCloseable {
  public static final int MAX_WORKERS = 16;

  private final Workers workers;
  private final String prefix;
  private final Consumer<Throwable> failed;
  private final Queue<Runnable> reads = new ConcurrentLinkedQueue<>();
  private final List<Reader> readers = new CopyOnWriteArrayList<>();
  private volatile boolean closed;

  /**
   * Starts no worker yet.
   *
   * @param prefix of the workers' names, which end with a number
   * @param failed is called if a read throws
   */
  public ReadWorkers(Workers workers, String prefix, Consumer<Throwable> failed) {
    this.workers = workers;
    this.prefix = prefix;
    this.failed = failed;
  }

  @Override
  public void execute(Runnable read) {
    if (closed) {
      throw new RejectedExecutionException("the read workers have stopped");
    }
    if (readers.isEmpty()) {
      startOne();
    }
    reads.add(read);
    wakeOne();
  }

  private void wakeOne() {
    for (var reader : readers) {
      if (!reader.busy) {
        reader.worker.wake();
        return;
      }
    }
    try {
      startOne();
    } catch (RejectedExecutionException e) {
      // No thread can start now, so the read waits for a busy one.
    }
  }

  private synchronized void startOne() {
    if (!closed && readers.size() < MAX_WORKERS) {
      var reader = new Reader(workers.worker(prefix + (readers.size() + 1)));
      reader.worker.start(reader);
      readers.add(reader);
    }
  }

  /** Waits for the reads in progress, and drops the others. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    readers.forEach(reader -> reader.worker.close());
  }

  private final class Reader extends ReportingRound {
    final Worker worker;
    volatile boolean busy;

    Reader(Worker worker) {
      super(failed);
      this.worker = worker;
    }

    @Override
    public long run() {
      busy = true;
      var read = closed ? null : reads.poll();
      if (read != null) {
        if (hasWork()) {
          wakeOne();
        }
        read.run();
      }
      busy = false;
      return hasWork() ? 0 : WHEN_WOKEN;
    }

    @Override
    public boolean hasWork() {
      return !closed && !reads.isEmpty();
    }
  }
}
