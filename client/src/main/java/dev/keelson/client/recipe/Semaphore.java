package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.Deadline;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeptLease;
import dev.keelson.client.KeyRange;
import java.time.Duration;
import java.util.Optional;

/**
 * A fair distributed semaphore, which limits the number of concurrent owners and grants permits in
 * request order. This class is thread-safe.
 *
 * <p>All users of a semaphore must specify the same number of permits. Every release wakes all
 * waiting processes, so the semaphore suits tens of waiters.
 */
public final class Semaphore {
  private final Acquisition queued;

  /** Creates a semaphore whose permits return 15 seconds after their owner has crashed. */
  public Semaphore(KeelsonClient client, String name, int permits) {
    this(client, name, permits, Contender.DEFAULT_TTL);
  }

  /**
   * Creates a semaphore in which each permit has a lease of its own, so a process can hold several.
   * Failures are handled as in {@link DistributedLock}.
   */
  public Semaphore(KeelsonClient client, String name, int permits, Duration ttl) {
    this.queued = new Contender(client, permit(name, permits), ttl)::enter;
  }

  /**
   * Creates a semaphore on a session, which can hold one permit. Failures are handled as in {@link
   * FencedMutex}.
   */
  public Semaphore(KeelsonClient client, KeptLease session, String name, int permits) {
    this.queued = new QueuedSession(client, session, permit(name, permits))::enter;
  }

  /**
   * Acquires a permit, waiting without a timeout.
   *
   * @throws InterruptedException if the thread is interrupted, which withdraws the request
   */
  public Ownership acquire() throws InterruptedException {
    return queued.await();
  }

  /**
   * Acquires a permit. If the timeout expires first, withdraws the request and returns an empty
   * optional.
   *
   * @throws InterruptedException if the thread is interrupted, which withdraws the request
   */
  public Optional<Ownership> tryAcquire(Duration limit) throws InterruptedException {
    return queued.enter(Deadline.in(limit));
  }

  private static QueuedSession.Kind permit(String name, int permits) {
    if (permits < 1) {
      throw new IllegalArgumentException("number of permits must be positive: " + permits);
    }
    Bytes prefix = Bytes.of(name).plus("/");
    return new QueuedSession.Kind(
        prefix,
        "",
        earlier ->
            earlier.size() < permits ? Optional.empty() : Optional.of(KeyRange.prefix(prefix)));
  }
}
