package dev.keelson.client;

import dev.keelson.api.status.StatusCode;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What a step of {@link Coordination#await} works with. A step without a result names what it waits
 * for. This class is not thread-safe.
 */
public final class Attempt {
  private static final Duration MIN_CALL = Duration.ofSeconds(3);
  private static final Duration MAX_CALL = Duration.ofSeconds(15);

  private final Coordination coordination;
  private final Deadline deadline;
  private final Semaphore wakeUps = new Semaphore(0);
  private final Set<Interest> wanted = new HashSet<>();
  private final Map<Interest, KeySignal> watched = new HashMap<>();

  private final Set<Claim> claims = new HashSet<>();

  private Deadline nextRun;

  private record Interest(KeyRange range, boolean onlyDeletes) {}

  Attempt(Coordination coordination, Deadline deadline) {
    this.coordination = coordination;
    this.deadline = deadline;
    this.nextRun = deadline;
  }

  /** Returns a view whose call timeout is the remaining time, but between 3 and 15 seconds. */
  public KeelsonClient client() {
    Duration left = deadline.left();
    Duration atLeast = left.compareTo(MIN_CALL) < 0 ? MIN_CALL : left;
    return coordination.client().within(atLeast.compareTo(MAX_CALL) > 0 ? MAX_CALL : atLeast);
  }

  /**
   * Executes a write that acquires something, with the timeout of {@link #client}. An interrupt or
   * closing the client ends the wait, but does not cancel the request, which could otherwise arrive
   * after its withdrawal. {@link KeelsonClient#close} waits for the withdrawal as for a release.
   *
   * @param adopt takes ownership of the result, on this thread
   * @param withdraw starts to undo the write, without blocking. It runs when a request has finished
   *     for which this method throws one of the following exceptions
   * @throws IndefiniteException if the outcome is unknown, or the thread is interrupted. An
   *     interrupted thread waits up to three seconds for the withdrawal, and stays interrupted
   * @throws ClientClosedException if the client is closed
   */
  public <R, T> T runOrWithdraw(
      Op<R> write, Function<R, T> adopt, Supplier<CompletableFuture<Void>> withdraw) {
    Calls calls = coordination.calls();
    var settled = new CompletableFuture<Void>();
    var unused = settled.thenRun(calls.background().onClose(() -> settled));
    CompletableFuture<Void> withdrawn = CompletableFuture.completedFuture(null);
    try {
      coordination.checkOpen();
      CallFuture<R> request = client().kv().start(write);
      var finished = new Semaphore(0);
      var outcome = request.handle((result, failure) -> true).thenRun(finished::release);
      try {
        boolean unusedToo = coordination.acquire(finished, Deadline.never());
        return adopt.apply(calls.await(request));
      } catch (IndefiniteException | ClientClosedException e) {
        withdrawn = outcome.thenCompose(done -> withdraw.get());
        throw e;
      } catch (InterruptedException e) {
        withdrawn = outcome.thenCompose(done -> withdraw.get());
        boolean unusedToo = calls.connection().awaitRelease(withdrawn);
        Thread.currentThread().interrupt();
        throw new IndefiniteException(StatusCode.CANCELLED, "interrupted");
      }
    } finally {
      var unusedToo = withdrawn.whenComplete((result, failure) -> settled.complete(null));
    }
  }

  /** Runs the step again when a key in the range may have changed. */
  public void retryOnChange(KeyRange range) {
    wanted.add(new Interest(range, false));
  }

  /** Runs the step again when a key in the range may have been deleted. */
  public void retryOnDelete(KeyRange range) {
    wanted.add(new Interest(range, true));
  }

  /** Runs the step again when the claim is lost. */
  public void retryOnLoss(Claim claim) {
    if (claims.add(claim)) {
      claim.whenEnded(this::retryNow);
    }
  }

  /** Runs the step again without waiting, unless the deadline has passed. Thread-safe. */
  public void retryNow() {
    wakeUps.release();
  }

  /** Runs the step again after this delay at the latest, for a change that no key shows. */
  public void retryAfter(Duration delay) {
    if (delay.compareTo(nextRun.left()) < 0) {
      nextRun = Deadline.in(delay);
    }
  }

  void begin() {
    nextRun = deadline;
    wakeUps.drainPermits();
    wanted.clear();
  }

  /** Returns false if the deadline passes first. */
  boolean awaitWakeUp() throws InterruptedException {
    if (deadline.isOver()) {
      return false;
    }
    // New watches come first, because the stream is closed with its last watch.
    for (Interest changes : wanted) {
      var spec = WatchSpec.of(changes.range);
      watched.computeIfAbsent(
          changes,
          unused ->
              coordination.signalOn(
                  changes.onlyDeletes ? spec.withoutPuts() : spec, this::retryNow));
    }
    closeUnwanted();
    return coordination.acquire(wakeUps, nextRun) || !deadline.isOver();
  }

  void end() {
    wanted.clear();
    closeUnwanted();
  }

  private void closeUnwanted() {
    watched.forEach(
        (changes, signal) -> {
          if (!wanted.contains(changes)) {
            signal.close();
          }
        });
    watched.keySet().retainAll(wanted);
  }
}
