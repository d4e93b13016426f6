package dev.keelson.server.api.call;

import dev.keelson.machine.time.Clock;
import dev.keelson.server.support.ReadWorkers;
import dev.keelson.storage.mvcc.ReadScheduler;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * Shares the reads of a list with other threads once the disk turns out to be slow. While the page
 * cache has the data, waking a thread would cost more than the read.
 */
final class ParallelReads implements ReadScheduler {
  private static final long SLOW_NANOS = 100_000;

  /** A single slow read may only have been preempted. */
  private static final int SLOW_READS = 2;

  /** For all lists together. Leaves some of the workers to gets. */
  private static final int MAX_HELPERS = ReadWorkers.MAX_WORKERS * 3 / 4;

  private final Semaphore freeHelpers = new Semaphore(MAX_HELPERS);
  private final Executor helpers;
  private final Clock clock;

  ParallelReads(Executor helpers, Clock clock) {
    this.helpers = helpers;
    this.clock = clock;
  }

  @Override
  public void runAll(List<Runnable> reads) {
    int done = 0;
    for (int slow = 0; done < reads.size() && slow < SLOW_READS; done++) {
      long began = clock.nanoTime();
      reads.get(done).run();
      slow += clock.nanoTime() - began > SLOW_NANOS ? 1 : 0;
    }
    if (done < reads.size()) {
      new Shared(reads.subList(done, reads.size())).finish();
    }
  }

  /** The caller never waits for a helper that has not begun a read. */
  private final class Shared {
    private final Queue<Runnable> waiting;

    private final ReadWriteLock reading = new ReentrantReadWriteLock();
    private volatile @Nullable Throwable failure;

    Shared(List<Runnable> reads) {
      this.waiting = new ConcurrentLinkedQueue<>(reads);
    }

    void finish() {
      work();
      reading.writeLock().lock();
      try {
        switch (failure) {
          case RuntimeException e -> throw e;
          case Error e -> throw e;
          case null, default -> {}
        }
      } finally {
        reading.writeLock().unlock();
      }
    }

    private void help() {
      work();
      freeHelpers.release();
    }

    /** Each thread asks for one more, so that at most one request waits for a worker. */
    @SuppressWarnings("IllegalCatch") // the caller throws it again
    private void work() {
      reading.readLock().lock();
      try {
        var read = waiting.poll();
        if (!waiting.isEmpty() && freeHelpers.tryAcquire()) {
          var unused = ReadPool.offer(helpers, this::help);
        }
        for (; read != null; read = waiting.poll()) {
          read.run();
        }
      } catch (RuntimeException | Error e) {
        failure = e;
        waiting.clear();
      } finally {
        reading.readLock().unlock();
      }
    }
  }
}
