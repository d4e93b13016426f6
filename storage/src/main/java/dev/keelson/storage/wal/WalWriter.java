package dev.keelson.storage.wal;

import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import dev.keelson.machine.work.Workers;
import dev.keelson.raft.Entry;
import dev.keelson.raft.HardState;
import dev.keelson.raft.LogPosition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * The worker that writes the log, {@code keelson-wal}. It takes all appends that have gathered,
 * writes them and syncs once: batches grow with the load. The log as it was submitted, durable or
 * not, is {@link #log()}.
 *
 * <p>Only the core's thread may call {@code submit}, {@code reset}, {@code roll}, {@code release}
 * and the log. Any thread may ask for capacity and progress. Close the writer when the core's
 * thread has stopped.
 *
 * <p>After any failure of a write or sync the listener is called once, and the files are never
 * touched again.
 */
public final class WalWriter implements AutoCloseable {
  public static final String END_WORKER = "keelson-wal-end";

  private static final long END_SYNC_NANOS = 1_000_000_000;

  private final Wal wal;
  private final LogWriter writer;
  private final WalListener listener;
  private final WalStatistics statistics;
  private final Clock clock;
  private final WriteQueue queue;
  private final Worker worker;
  private final Worker endWorker;

  /** The number of appends in the files; written by the writer's thread for the core's. */
  private volatile long writtenTicket;

  private volatile boolean busy;
  private volatile long busySinceNanos;

  /** Starts the worker. The log must not be written to in any other way from now on. */
  public WalWriter(
      Wal wal, WalListener listener, WalStatistics statistics, Clock clock, Workers workers) {
    this.wal = wal;
    this.writer = wal.writer();
    this.listener = listener;
    this.statistics = statistics;
    this.clock = clock;
    this.queue = new WriteQueue(wal.config().queueAppends(), wal.config().queueBytes());
    writer.takeSegmentsFrom(
        wal.preparedSegments(listener::failed, workers.worker("keelson-wal-prepare")));
    this.worker = workers.worker("keelson-wal");
    this.endWorker = workers.worker(END_WORKER);
    worker.start(new Rounds());
    endWorker.start(new EndSyncs());
  }

  /** The log with all that was submitted, for the thread that submits. */
  public Wal log() {
    return wal;
  }

  /**
   * Submits an append, which the log contains from now on. Waits while the queue is full: so a disk
   * that hangs blocks the core, and a leader with such a disk falls silent and is replaced.
   *
   * @param sequence passed to the listener; must rise
   * @param mustSync whether the append must be durable before the listener is called
   * @return false if the log has failed or is closed: the append is lost
   */
  public boolean submit(long sequence, List<Entry> entries, HardState hardState, boolean mustSync) {
    long ticket = wal.accept(entries, hardState);
    wal.view().trim(writtenTicket);
    long bytes = 0;
    for (Entry entry : entries) {
      bytes += entry.payload().length();
    }
    return put(new WriteRequest.Append(sequence, ticket, entries, hardState, mustSync, bytes));
  }

  /** Queues a request. Waits while the queue is full; false if the log has failed or is closed. */
  private boolean put(WriteRequest request) {
    var offer = queue.offer(request);
    while (offer == WriteQueue.Offer.FULL && worker.awaitRound()) {
      offer = queue.offer(request);
    }
    if (offer != WriteQueue.Offer.TAKEN) {
      return false;
    }
    worker.wake();
    return true;
  }

  /** The number of requests that wait for the worker. */
  public int queued() {
    return queue.size();
  }

  /** The duration of the worker's present batch; 0 if it has none. */
  public long busyNanos() {
    return busy ? Math.max(0, clock.nanoTime() - busySinceNanos) : 0;
  }

  /**
   * Makes the worker continue in a new segment, so that a later release of the present last index
   * deletes all older segments. Reads none of them, so they may be corrupt or missing.
   *
   * @return false if the log has failed or is closed
   */
  public boolean roll() {
    return put(new WriteRequest.Roll());
  }

  /** Releases the log up to this index; the worker deletes the files later. */
  public boolean release(long upToIndex) throws IOException {
    wal.view().release(upToIndex);
    return put(new WriteRequest.Release(upToIndex));
  }

  /**
   * Empties the log, which continues after this position; waits until that is durable.
   *
   * @throws IOException if the log has failed or is closed
   */
  public void reset(LogPosition base, HardState hardState) throws IOException {
    var done = new CompletableFuture<Void>();
    boolean accepted = put(new WriteRequest.Reset(base, hardState, done));
    while (accepted && !done.isDone()) {
      accepted = worker.awaitRound() || done.isDone();
    }
    if (!accepted) {
      throw new IOException("the WAL has failed or is closed");
    }
    try {
      done.join();
    } catch (CompletionException e) {
      throw new IOException("the WAL failed", e.getCause());
    }
    wal.acceptReset(base, hardState);
  }

  /** Writes and syncs what was submitted, then ends the worker and closes the files. */
  @Override
  public void close() throws IOException {
    queue.close();
    endWorker.close();
    worker.close();
    writer.abandon();
    wal.view().close();
  }

  private void work(List<WriteRequest> batch) throws IOException {
    busySinceNanos = clock.nanoTime();
    busy = true;
    var gathered = new Batch();
    for (WriteRequest request : batch) {
      switch (request) {
        case WriteRequest.Append append -> {
          writer.write(append.entries(), append.hardState());
          gathered.add(append);
        }
        case WriteRequest.Roll() -> writer.roll();
        case WriteRequest.Release(long upToIndex) -> writer.release(upToIndex);
        case WriteRequest.Reset(var base, var hardState, var done) -> {
          settle(gathered);
          writer.reset(base, hardState);
          done.complete(null);
        }
      }
    }
    settle(gathered);
    busy = false;
  }

  /** Writes the gathered batch, and syncs it if any of it must be durable. */
  private void settle(Batch gathered) throws IOException {
    if (gathered.appends == 0) {
      return;
    }
    writer.flush();
    writtenTicket = gathered.ticket;
    if (gathered.mustSync) {
      long start = clock.nanoTime();
      writer.sync();
      statistics.batchSynced(clock.nanoTime() - start, gathered.appends, gathered.payloadBytes);
    }
    listener.persisted(gathered.sequence);
    gathered.clear();
  }

  /** The rounds of the worker. Any failure ends it and is reported to the listener. */
  private final class Rounds implements Round {
    private List<WriteRequest> batch = List.of();

    @Override
    public long run() {
      try {
        batch = queue.drain();
        if (!batch.isEmpty()) {
          work(batch);
          batch = List.of();
        }
        return WHEN_WOKEN;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public boolean hasWork() {
      return !queue.isEmpty();
    }

    @Override
    public void end() {
      while (hasWork()) {
        run();
      }
      try {
        writer.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void failed(Throwable cause) {
      Throwable inside = cause.getCause();
      var failure = cause instanceof UncheckedIOException && inside != null ? inside : cause;
      busy = false;
      queue.close();
      abandon(batch, failure);
      abandon(queue.drain(), failure);
      listener.failed(failure);
    }
  }

  /** Has its own worker, so that no append waits for a second sync. */
  private final class EndSyncs implements Round {
    @Override
    public long run() {
      try {
        writer.syncEndRecord();
        return END_SYNC_NANOS;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void failed(Throwable cause) {
      listener.failed(cause);
    }
  }

  private static void abandon(List<WriteRequest> requests, Throwable failure) {
    for (WriteRequest request : requests) {
      if (request instanceof WriteRequest.Reset(var base, var hardState, var done)) {
        done.completeExceptionally(failure);
      }
    }
  }

  /** Requests since the last sync. Confined to the writer's thread. */
  private static final class Batch {
    private int appends;
    private long payloadBytes;
    private long sequence;
    private long ticket;
    private boolean mustSync;

    void add(WriteRequest.Append append) {
      appends++;
      payloadBytes += append.payloadBytes();
      sequence = append.sequence();
      ticket = append.ticket();
      mustSync |= append.mustSync();
    }

    void clear() {
      appends = 0;
      payloadBytes = 0;
      mustSync = false;
    }
  }
}
