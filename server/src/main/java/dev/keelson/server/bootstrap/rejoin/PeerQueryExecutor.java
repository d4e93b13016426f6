package dev.keelson.server.bootstrap.rejoin;

import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import dev.keelson.machine.work.Workers;
import dev.keelson.server.replication.replica.MemberFailure;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs blocking queries to peers for threads that must not block ("keelson-peer-query"). Most
 * members never need one, so the worker starts with the first task. Callers bound the queue: each
 * has at most one task per member in it. Thread-safe.
 */
public final class PeerQueryExecutor implements Executor, AutoCloseable {
  private static final String WORKER = "keelson-peer-query";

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
      worker = workers.worker(WORKER);
      try {
        worker.start(new Rounds());
      } catch (RejectedExecutionException e) {
        failure.memberFailed(WORKER, e); // callers do not ask again while their task is pending
      }
    } else {
      worker.wake();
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
