package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.Deadline;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeptLease;
import java.time.Duration;
import java.util.Optional;

/**
 * A fair distributed lock with fencing tokens. The lock has one owner at a time and is granted in
 * request order. It uses the same keys as the server's Lock service, so both report the same owner.
 * This class is thread-safe.
 *
 * <p>If the owner crashes, the lock is released when the owner's lease expires. If a session is
 * lost while it waits, the call throws {@link dev.keelson.client.OwnershipLostException}. See
 * {@link Ownership} for the guarantees that an owner has.
 *
 * <p>The lock is not reentrant. A second {@link #lock} call with the same session throws {@link
 * IllegalStateException}.
 */
public final class FencedMutex {
  private final Acquisition queued;

  /**
   * Creates a mutex on a session, under the prefix {@code name/}, without contacting the cluster.
   */
  public FencedMutex(KeelsonClient client, KeptLease session, String name) {
    this(client, session, Bytes.of(name));
  }

  /** Creates a mutex whose name need not be text. */
  public FencedMutex(KeelsonClient client, KeptLease session, Bytes name) {
    this.queued = new QueuedSession(client, session, QueuedSession.Kind.exclusive(name))::enter;
  }

  /**
   * Acquires the lock, waiting as long as necessary, also through an outage that the session
   * survives. There is no timeout.
   *
   * @throws InterruptedException if the thread is interrupted, which withdraws the request
   */
  public Ownership lock() throws InterruptedException {
    return queued.await();
  }

  /**
   * Acquires the lock. If the timeout expires first, withdraws the request and returns an empty
   * optional.
   *
   * @throws InterruptedException if the thread is interrupted, which withdraws the request
   */
  public Optional<Ownership> tryLock(Duration limit) throws InterruptedException {
    return queued.enter(Deadline.in(limit));
  }
}
