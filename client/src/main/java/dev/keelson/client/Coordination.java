package dev.keelson.client;

import dev.keelson.api.keys.EscapingLogger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The mechanism under all recipes and adapters: waiting for a state of the store, and owning a key.
 * Applications need it only to write recipes of their own. This class is thread-safe.
 *
 * <p>Nothing here depends on the client's executor, so blocked callbacks cannot delay it.
 */
public final class Coordination {
  /** Set while a thread is in {@link #await}, where closing the client cancels its calls. */
  private static final ThreadLocal<Boolean> WAITING = new ThreadLocal<>();

  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
  private static final Duration REJECTED_PAUSE = Duration.ofSeconds(1);

  private final KeelsonClient client;
  private final Calls calls;
  private final WatchStreams streams;
  private final Namespace namespace;

  Coordination(KeelsonClient client, Calls calls, WatchStreams streams, Namespace namespace) {
    this.client = client;
    this.calls = calls;
    this.streams = streams;
    this.namespace = namespace;
  }

  /**
   * One try at a result. It must be safe to repeat after any failure.
   *
   * @param <T> the type of the result
   */
  @FunctionalInterface
  public interface Step<T> {
    /**
     * Returns the result, or an empty optional to wait for what it has told the attempt. The
     * timeout of the wait does not stop a running step, so make calls through {@link
     * Attempt#client}.
     *
     * @throws InterruptedException if the thread is interrupted, which ends the wait. The step must
     *     release anything that it has acquired
     */
    Optional<T> run(Attempt attempt) throws InterruptedException;
  }

  /**
   * Runs a step at least once, and until it has a result. The step runs again after each change
   * that it waits for, and after each failure that an outage or overload has caused. The timeout is
   * checked only between steps, so a running step can exceed the deadline.
   *
   * @param what describes the wait in messages
   * @return an empty optional if the deadline passes first
   * @throws ClientClosedException if the client is closed, which also cancels the step's calls
   * @throws KeelsonException if the step fails for another reason
   * @throws InterruptedException if the thread is interrupted. The watches of the wait are closed,
   *     but the writes of the step are not undone
   */
  public <T> Optional<T> await(String what, Deadline deadline, Step<T> step)
      throws InterruptedException {
    var attempt = new Attempt(this, deadline);
    boolean nested = isWaiting();
    WAITING.set(true);
    try {
      for (boolean logged = false; ; ) {
        checkInterrupt(what);
        checkOpen();
        attempt.begin();
        try {
          Optional<T> result = step.run(attempt);
          if (result.isPresent() || !attempt.awaitWakeUp()) {
            return result;
          }
          logged = false;
        } catch (KeelsonException e) {
          checkInterrupt(what);
          checkOpen();
          if (!Failures.isTemporary(e)) {
            throw e;
          }
          if (!logged) {
            logged = true;
            EscapingLogger.of(Coordination.class)
                .log(Level.WARNING, "failed while waiting for {0}: {1}", what, e.getMessage());
          }
          if (deadline.isOver()) {
            return Optional.empty();
          }
          boolean unused = acquire(new Semaphore(0), Deadline.in(RETRY_PAUSE));
        }
      }
    } finally {
      if (!nested) {
        WAITING.remove();
      }
      attempt.end();
    }
  }

  static boolean isWaiting() {
    return WAITING.get() != null;
  }

  /**
   * Waits for a permit of a local semaphore, unless the client is closed. Use it for each wait
   * between the threads of a recipe. Closing the client adds permits, so the semaphore must serve
   * only waits of this client.
   *
   * @return {@code false} on a timeout
   * @throws ClientClosedException if the client is closed
   * @throws InterruptedException if the thread is interrupted, in which case it has no permit
   */
  public boolean acquire(Semaphore permits, Deadline deadline) throws InterruptedException {
    Runnable forget = calls.background().wakeOnClose(permits::release);
    try {
      checkOpen();
      boolean acquired = permits.tryAcquire(deadline.left().toNanos(), TimeUnit.NANOSECONDS);
      if (acquired && calls.background().isClosing()) {
        permits.release(); // for the next waiter, whose permit this may be
      }
      checkOpen();
      return acquired;
    } finally {
      forget.run();
    }
  }

  void checkOpen() {
    if (calls.background().isClosing()) {
      throw new ClientClosedException();
    }
  }

  private static void checkInterrupt(String what) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException("interrupted while waiting for " + what);
    }
  }

  /**
   * Creates a key on a lease, unless it exists. Waits through an outage while the lease is alive.
   * Unless this method returns a claim, it leaves no key behind. After a timeout or an interrupt,
   * waits up to three seconds for the deletion of a key that may exist, and then continues the
   * deletion in the background.
   *
   * @param required further conditions for creating the key
   * @return an empty optional if the key is taken, a condition is false or the deadline passes
   * @throws IllegalStateException if the key already exists on this lease
   * @throws OwnershipLostException if the lease is lost
   * @throws InterruptedException if the thread is interrupted. The key is deleted, and the lease
   *     stays open
   */
  public Optional<Claim> claim(
      KeptLease lease, Bytes key, Bytes value, Deadline deadline, Condition... required)
      throws InterruptedException {

    return new ClaimRequest(this, lease, key, value, List.of(required), false).send(deadline);
  }

  /**
   * As {@link #claim}, on a lease that serves only this claim. The release closes the lease. If no
   * claim is returned, you must close it. The request does not wait for a stalled member. Returns
   * an empty optional on a timeout.
   *
   * @throws InterruptedException if the thread is interrupted. The key is deleted, and you must
   *     close the lease
   */
  public Optional<Claim> claimWithLease(KeptLease lease, Bytes key, Bytes value, Deadline deadline)
      throws InterruptedException {
    var claim = new ClaimRequest(this, lease, key, value, List.of(), true).send(deadline);
    claim.ifPresent(Claim::closeLeaseOnRelease);
    return claim;
  }

  /**
   * Returns the claim of a key that the caller has just created. The claim lasts only while the
   * lease does. Its release closes the lease, except after {@link Claim#handOver}. Does not block.
   */
  public Claim adopt(KeptLease lease, KeyValue created) {
    var claim = Claim.start(this, lease, created.key(), created.createRevision(), created.lease());
    claim.closeLeaseOnRelease();
    return claim;
  }

  /**
   * Runs an action on a background thread, which interrupts of the caller do not reach. The action
   * runs again after each failure that an outage or overload has caused, until the client is
   * closed. Another {@link KeelsonException} is logged. The retries have no timeout.
   *
   * @param what completes "failed to" in a message
   */
  public CompletableFuture<Void> retryInBackground(String what, Runnable action) {
    return retryInBackground(what, action, () -> false);
  }

  /**
   * As {@link #retryInBackground(String, Runnable)}, and also retries a refusal, such as that of a
   * quota or a missing permission, while {@code isNeeded} is true. The retries have no timeout, and
   * interrupts of the caller do not reach them.
   */
  public CompletableFuture<Void> retryInBackground(
      String what, Runnable action, BooleanSupplier isNeeded) {
    return calls.background().retry(() -> what, action, isNeeded);
  }

  /**
   * Runs calls that an interrupt must not cancel. The thread's interrupt status remains set. This
   * method adds no timeout to the timeouts of the calls.
   */
  public <T> T uninterruptibly(Supplier<T> action) {
    try {
      return CompletableFuture.supplyAsync(action, calls.background()).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException failure ? failure : e;
    }
  }

  /**
   * Runs a task on the client's executor after a delay, unless the client is closed by then. If the
   * executor rejects the task, it is offered again.
   */
  public void schedule(Duration delay, Runnable task) {
    calls
        .loop()
        .after(
            delay,
            () -> {
              try {
                calls.config().executor().execute(task);
              } catch (RejectedExecutionException e) {
                schedule(REJECTED_PAUSE, task);
              }
            });
  }

  /**
   * Runs the signal whenever the watched keys may have changed: after each event, when the watch
   * starts or fails, repeatedly while it is interrupted, and when it expires at the deadline. The
   * signal runs on the I/O thread, so it must not block. This method does not block either.
   */
  public Watcher signalUntil(WatchSpec spec, Deadline deadline, Runnable signal) {
    KeySignal watch = KeySignal.start(streams, spec, namespace, signal, signal);
    Runnable expire =
        () -> {
          watch.close();
          signal.run();
        };
    IoLoop.Timer timer = calls.loop().after(deadline.left(), expire);
    return () -> {
      timer.cancel();
      watch.close();
    };
  }

  /** Returns the client's observer, to which recipes report their metrics. */
  public ClientObserver observer() {
    return calls.config().observer();
  }

  KeySignal signalOn(WatchSpec spec, Runnable signal) {
    return KeySignal.start(streams, spec, namespace, signal, () -> {});
  }

  KeelsonClient client() {
    return client;
  }

  Calls calls() {
    return calls;
  }

  Namespace namespace() {
    return namespace;
  }
}
