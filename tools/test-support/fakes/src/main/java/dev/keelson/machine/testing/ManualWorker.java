package dev.keelson.machine.testing;

import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** Does its rounds when the test says so, on the test's own thread. Any thread may wake it. */
public final class ManualWorker implements Worker {
  private final CompletableFuture<Round> started = new CompletableFuture<>();
  private final AtomicInteger calls = new AtomicInteger();
  private final AtomicReference<Runnable> beforeWake = new AtomicReference<>(() -> {});
  private final AtomicBoolean ended = new AtomicBoolean();

  public boolean isStarted() {
    return started.isDone();
  }

  /** How often it was told that there is work: by its start, and by each wake-up. */
  public int calls() {
    return calls.get();
  }

  /** Happens once, in the caller of the next {@link #wake}, before the worker hears of that. */
  public void beforeNextWake(Runnable interruption) {
    beforeWake.set(interruption);
  }

  /** Whether a thread would let others run before the next round. */
  public boolean gathersLoad() {
    return round().gathersLoad();
  }

  public boolean hasWork() {
    return isStarted() && !ended.get() && round().hasWork();
  }

  /**
   * Does one round. If that throws, the worker has ended, as a thread would have.
   *
   * @return nanoseconds after which the next one is wanted
   */
  public long run() {
    if (ended.get()) {
      throw new IllegalStateException("the worker has ended");
    }
    try {
      return round().run();
    } catch (RuntimeException e) {
      fail(e);
      return Round.WHEN_WOKEN;
    }
  }

  /** Does rounds until there is no work; returns how many. */
  public int runAll() {
    int rounds = 0;
    while (hasWork()) {
      run();
      rounds++;
    }
    return rounds;
  }

  /** Ends the worker as if a round had thrown this. */
  public void fail(Throwable cause) {
    ended.set(true);
    round().failed(cause);
  }

  private Round round() {
    return started.resultNow();
  }

  @Override
  public void start(Round round) {
    started.complete(round);
    calls.incrementAndGet();
  }

  @Override
  public void wake() {
    beforeWake.getAndSet(() -> {}).run();
    calls.incrementAndGet();
  }

  @Override
  public boolean awaitRound() {
    if (isStarted() && !ended.get()) {
      run();
    }
    return isStarted() && !ended.get();
  }

  @Override
  public void close() {
    if (isStarted() && !ended.getAndSet(true)) {
      round().end();
    }
  }
}
