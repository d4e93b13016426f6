package dev.keelson.machine.work;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A worker whose rounds are tasks of an event loop. What the loop reads reaches the next round, and
 * what a round sends reaches the socket, without waking another thread.
 */
final class EventLoopWorker implements Worker {
  /**
   * A timer that is no later than this after the wanted time is kept: a new one costs a call of the
   * kernel.
   */
  private static final long TIMER_SLACK_NANOS = 1_000_000;

  private final ScheduledExecutorService loop;
  private final Runnable nextRound = this::runRound;

  /** Whether a round is queued or under way, or the worker is not started: no wake-up is needed. */
  private final AtomicBoolean awake = new AtomicBoolean(true);

  /** Held during a round and during the end. Only who closes the worker ever waits for it. */
  private final ReentrantLock running = new ReentrantLock();

  private Future<?> timer = CompletableFuture.completedFuture(true);
  private volatile @Nullable Round started;
  private volatile boolean open = true;
  private volatile boolean ended;

  EventLoopWorker(ScheduledExecutorService loop) {
    this.loop = loop;
  }

  @Override
  public void start(Round round) {
    started = round;
    queueRound();
  }

  @Override
  public void wake() {
    if (!awake.get() && awake.compareAndSet(false, true)) {
      queueRound();
    }
  }

  private void queueRound() {
    try {
      loop.execute(nextRound);
    } catch (RejectedExecutionException e) {
      open = false; // the loop has ended, and its owner closes this worker, too
    }
  }

  @Override
  public boolean awaitRound() {
    if (open && !ended) {
      WorkerThread.pause(this);
    }
    return open && !ended;
  }

  /** Runs the round's end on the caller's thread, as the loop may have ended before. */
  @Override
  @SuppressWarnings("IllegalCatch") // whatever it is ends the member
  public void close() {
    open = false;
    var round = started;
    if (round == null) {
      return;
    }
    running.lock();
    try {
      if (!ended) {
        ended = true;
        round.end();
      }
    } catch (Throwable cause) {
      round.failed(cause);
    } finally {
      running.unlock();
    }
  }

  @SuppressWarnings("IllegalCatch") // whatever it is ends the member
  private void runRound() {
    var round = requireNonNull(started, "the worker has not started");
    running.lock();
    try {
      if (open && !ended) {
        if (round.gathersLoad()) {
          LowPriority.letOthersRun();
        }
        planNext(round, round.run());
      }
    } catch (Throwable cause) {
      ended = true;
      round.failed(cause);
    } finally {
      running.unlock();
    }
  }

  private void planNext(Round round, long wishNanos) {
    try {
      if (wishNanos > 0 && !round.hasWork()) {
        wakeAfter(wishNanos);
        awake.set(false);
        // Asked again: work that came before the line above has woken nobody.
        if (!round.hasWork() || !awake.compareAndSet(false, true)) {
          return;
        }
      }
      // As a timer, which lets the loop read its sockets first. Plain tasks run until none is left.
      var unused = loop.schedule(nextRound, 0, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      open = false;
    }
  }

  private void wakeAfter(long nanos) {
    boolean inTime =
        timer instanceof Delayed set
            && !timer.isDone()
            && set.getDelay(TimeUnit.NANOSECONDS) - TIMER_SLACK_NANOS <= nanos;
    if (nanos != Round.WHEN_WOKEN && !inTime) {
      timer.cancel(false);
      timer = loop.schedule(this::wake, nanos, TimeUnit.NANOSECONDS);
    }
  }
}
