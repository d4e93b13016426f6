package dev.keelson.server.api.call;

import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.time.Clock;
import dev.keelson.machine.time.SystemClock;
import dev.keelson.machine.work.LowPriority;
import dev.keelson.machine.work.ThreadPool;
import dev.keelson.machine.work.WorkerThreads;
import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.server.api.call.RangeThreads.Length;
import dev.keelson.server.api.fair.Flow;
import dev.keelson.server.state.apply.AnswerTooLargeException;
import dev.keelson.server.support.LargeValueTurn;
import dev.keelson.server.support.ReadWorkers;
import dev.keelson.storage.mvcc.ReadMemory;
import dev.keelson.storage.mvcc.ReadScheduler;
import dev.keelson.storage.mvcc.ReadView;
import java.lang.Thread.UncaughtExceptionHandler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The threads for reads that may take long ("keelson-read-N"), the one for those that read
 * everything ("keelson-hash"), and those that copy everything to a client ("keelson-save-N"), so
 * that they delay no others. Gets that miss the cache, and the values of lists on a slow disk, are
 * read by "keelson-disk-N". Each read has a view of its own.
 */
public final class ReadPool implements AutoCloseable {
  private static final long CLOSE_SECONDS = 5;

  /** Reads of everything that wait for the one under way. */
  private static final int MAX_QUEUED_OF_EVERYTHING = 4;

  /** Each holds a view of the store, and so the space of what is compacted meanwhile. */
  static final int MAX_COPIES = 4;

  /** A get is charged only after its read, so a larger one is repeated as a range read. */
  private static final int LARGE_POINT_BYTES = 256 << 10;

  final MissLatency missLatency;

  private final Executor disk;
  private final ReadScheduler scheduler;
  private final List<ThreadPoolExecutor> pools;
  private final Executor everything;
  private final Executor copies;
  private final RangeThreads ranges;
  private final Supplier<ReadView> views;

  /**
   * All threads but one start on first use.
   *
   * @param threadCount for long range reads; there is one more, for short ones
   */
  public ReadPool(
      int threadCount, int maxQueued, Supplier<ReadView> views, UncaughtExceptionHandler bugs) {
    this.views = views;
    var named = Thread.ofPlatform().daemon().uncaughtExceptionHandler(bugs);
    var threads =
        ThreadPool.of(threadCount + 1, threadCount + 1, named.name("keelson-read-", 1).factory());
    threads.prestartCoreThread(); // queued reads rely on it if no other thread can start
    this.ranges = new RangeThreads(threads, threadCount, maxQueued, new SystemClock());
    var hashing = ThreadPool.of(1, MAX_QUEUED_OF_EVERYTHING, named.name("keelson-hash").factory());
    var copying =
        new ThreadPool(
            0,
            MAX_COPIES,
            Duration.ofSeconds(1),
            new SynchronousQueue<>(), // none waits for another, which may take hours
            named.name("keelson-save-", 1).factory()) {
          @Override
          protected void beforeExecute(Thread thread, Runnable copy) {
            LowPriority.ofThisThread(); // a copy takes all that it gets, for seconds or hours
          }
        };
    this.disk =
        new ReadWorkers(
            new WorkerThreads(),
            "keelson-disk-",
            bug -> bugs.uncaughtException(Thread.currentThread(), bug));
    this.scheduler = new ParallelReads(disk, new SystemClock());
    this.missLatency = new MissLatency(new SystemClock());
    this.everything = hashing;
    this.copies = copying;
    this.pools = List.of(threads, hashing, copying);
  }

  /** A pool without threads of its own, for the simulator. */
  public ReadPool(Executor threads, int maxQueued, Supplier<ReadView> views, Clock clock) {
    this.views = views;
    this.ranges = new RangeThreads(threads, 1, maxQueued, clock);
    this.missLatency = new MissLatency(clock);
    this.disk = threads;
    this.scheduler = ReadScheduler.SEQUENTIAL;
    this.everything = threads;
    this.copies = threads;
    this.pools = List.of();
  }

  /**
   * Runs a read where those of its extent are done; false if too many wait already, or the pool is
   * closed.
   */
  boolean offer(Extent extent, Flow.Source call, ViewRead read) {
    return switch (extent) {
      case POINT -> offer(disk, () -> readPoints(read));
      case RANGE -> offer(call.flow(), Length.UNKNOWN, turn -> run(read, turn));
      case EVERYTHING -> offer(everything, () -> ViewRead.runAll(List.of(read), views));
      case COPY -> offer(copies, () -> ViewRead.runAll(List.of(read), views));
    };
  }

  /** Runs one step of a read that keeps its own view; false as above. */
  boolean offer(Flow flow, Length length, Consumer<ReadTurn> step) {
    return ranges.offer(flow, length, step);
  }

  private void readPoints(ViewRead read) {
    long began = missLatency.now();
    long[] bytes = {0};
    ReadMemory loading =
        more -> {
          bytes[0] += more;
          if (bytes[0] > LARGE_POINT_BYTES) {
            throw new AnswerTooLargeException(EtcdError.ANSWER_TOO_LARGE);
          }
        };
    try (var view = views.get()) {
      read.run(new BoundedView(view, loading));
      missLatency.record(began);
    } catch (RuntimeException e) {
      read.failed(e);
    }
  }

  private void run(ViewRead read, ReadTurn turn) {
    try (var view = openView();
        var large = new LargeValueTurn()) {
      view.observeScans(turn::keyScanned);
      view.observeLoads(large::take);
      read.run(new BoundedView(new BoundedView(view, large), turn));
      read.scanned(turn.scanBytes());
    } catch (ReadTurn.PostponedException e) {
      throw e;
    } catch (RuntimeException e) {
      read.failed(e);
    }
  }

  /** Whether the queue of range reads would accept one of this flow. */
  boolean accepts(Flow flow) {
    return ranges.hasRoomFor(flow);
  }

  /** The number of range reads that wait for a thread. */
  public int queued() {
    return ranges.queued();
  }

  /** A view for a read in several steps, which closes it. */
  ReadView openView() {
    var view = views.get();
    view.scheduleReads(scheduler);
    return view;
  }

  static boolean offer(Executor pool, Runnable task) {
    try {
      pool.execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /** Ends the reads under way, so that the store may be closed after. */
  @Override
  public void close() {
    ranges.close();
    pools.forEach(ThreadPoolExecutor::shutdownNow);
    if (disk instanceof ReadWorkers workers) {
      workers.close();
    }
    try {
      for (var pool : pools) {
        pool.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
