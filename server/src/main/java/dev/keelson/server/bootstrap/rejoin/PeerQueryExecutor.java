package dev.keelson.server.bootstrap.rejoin;

import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import dev.keelson.machine.work.Workers;
import dev.keelson.server.replication.replica.MemberFailure;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs blocking queries to peers for threads that must not block ("keelson-peer-query"). Most
 * members never need one, so the worker starts with the first task. Callers bound the queue: each
 * has at most one task per member in it. Thread-safe.
 */
public final class PeerQueryExecutor implements Executor, AutoCloseable {
  private static final String WORKER = "keelson-peer-query";
  private static final long MAX_RETRY_SECONDS = 16;
  private static final Logger log = LoggerFactory.getLogger(PeerQueryExecutor.class);

  private final Workers workers;
  private final MemberFailure failure;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

  // Guarded by this.
  private @Nullable Worker worker;
  private boolean closed;

  public PeerQueryExecutor(Workers workers, MemberFailure failure) {
    this.workers = workers;
    this.failure = failure;
  }

  @Override
  public synchronized void execute(Runnable task) {
    if (closed) {
      return;
    }
    tasks.add(task);
    if (worker == null) {
      start(1);
    } else {
      worker.wake();
    }
  }

  /** Retries without a new task, because callers do not ask again while theirs is pending. */
  private synchronized void start(long retrySeconds) {
    if (closed) {
      return;
    }
    worker = workers.worker(WORKER);
    try {
      worker.start(new Rounds());
    } catch (RejectedExecutionException e) {
      log.warn("failed to query a peer, retrying in {} s: {}", retrySeconds, e.getMessage());
      CompletableFuture.delayedExecutor(retrySeconds, TimeUnit.SECONDS, Runnable::run)
          .execute(() -> start(Math.min(2 * retrySeconds, MAX_RETRY_SECONDS)));
    }
  }

  @Override
  public void close() {
    Worker started;
    synchronized (this) {
      closed = true;
      started = worker;
    }
    if (started != null) {
      started.close();
    }
  }

  private final class Rounds implements Round {
    @Override
    public long run() {
      var task = tasks.poll();
      if (task != null) {
        task.run();
      }
      return WHEN_WOKEN;
    }

    @Override
    public boolean hasWork() {
      return !tasks.isEmpty();
    }

    @Override
    public void failed(Throwable cause) {
      failure.memberFailed(WORKER, cause);
    }
  }
}
