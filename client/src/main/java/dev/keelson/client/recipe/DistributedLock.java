package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.Coordination;
import dev.keelson.client.Deadline;
import dev.keelson.client.KeelsonClient;
import java.time.Duration;
import java.util.Optional;

/**
 * A fair distributed lock for long-running services. Create it once, and share it between threads.
 * Creating it does not contact the cluster. This class is thread-safe.
 *
 * <p>Unlike {@link FencedMutex}, whose keys it shares, the lock manages its own lease and waits
 * through outages. Each acquisition has a new lease, so a lost lease never affects the next one.
 * Threads that share an instance queue locally and never hold the lock together, even after the
 * lease was lost. The lock is not reentrant. See {@link Ownership} for an owner's guarantees.
 *
 * <pre>{@code
 * try (var owner = lock.acquire()) {
 *   owner.run(Txn.of(Put.of("report", text)));
 * }
 * }</pre>
 */
public final class DistributedLock {
  private final Contender contender;
  private final Coordination coordination;
  private final java.util.concurrent.Semaphore local = new java.util.concurrent.Semaphore(1, true);

  /** Creates a lock that is released 15 seconds after its owner has crashed. */
  public DistributedLock(KeelsonClient client, String name) {
    this(client, name, Contender.DEFAULT_TTL);
  }

  /** Creates a lock that is released {@code ttl} after its owner has crashed or lost contact. */
  public DistributedLock(KeelsonClient client, String name, Duration ttl) {
    this.contender = new Contender(client, QueuedSession.Kind.exclusive(Bytes.of(name)), ttl);
    this.coordination = client.coordination();
  }

  /**
   * Acquires the lock, waiting as long as necessary, also while the cluster is unavailable. There
   * is no timeout.
   *
   * @throws InterruptedException if the thread is interrupted, which withdraws the request
   */
  public Ownership acquire() throws InterruptedException {
    return acquire(Deadline.never()).orElseThrow();
  }

  /**
   * Acquires the lock, or returns an empty optional if it stays taken or the cluster stays
   * unavailable until the timeout. Even a timeout of zero allows one attempt, which can take a few
   * seconds during an outage.
   *
   * @throws InterruptedException if the thread is interrupted, which withdraws the request
   */
  public Optional<Ownership> tryAcquire(Duration timeout) throws InterruptedException {
    return acquire(Deadline.in(timeout));
  }

  private Optional<Ownership> acquire(Deadline deadline) throws InterruptedException {
    if (!coordination.acquire(local, deadline)) {
      return Optional.empty();
    }
    Optional<Ownership> owner = Optional.empty();
    try {
      owner =
          contender.enter(Bytes.EMPTY, deadline).map(claim -> new Ownership(claim, local::release));
      return owner;
    } finally {
      if (owner.isEmpty()) {
        local.release();
      }
    }
  }
}
