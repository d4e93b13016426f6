package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.Coordination;
import dev.keelson.client.Deadline;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeptLease;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A distributed barrier that blocks waiting processes until it is released. A barrier that is set
 * with a session is also released when the session's lease expires or is revoked. This class is
 * thread-safe.
 *
 * <p>If setting or releasing the barrier throws {@link dev.keelson.client.IndefiniteException}, the
 * operation may have taken effect. It is safe to retry.
 */
public final class Barrier {
  private final KeelsonClient client;
  private final Bytes key;

  /** Creates a barrier that uses the key {@code name}, without contacting the cluster. */
  public Barrier(KeelsonClient client, String name) {
    this.client = client;
    this.key = Bytes.of(name);
  }

  /**
   * Sets the barrier.
   *
   * @return {@code false} if the barrier was already set
   * @throws dev.keelson.client.KeelsonException on a timeout or an interrupt; see {@link
   *     dev.keelson.client.Kv} for the outcome
   */
  public boolean set() {
    return client.kv().putIfAbsent(key, Bytes.EMPTY);
  }

  /**
   * Sets the barrier until it is released or the session's lease expires or is revoked.
   *
   * @return {@code false} if the barrier was already set
   * @throws dev.keelson.client.KeelsonException on a timeout or an interrupt; see {@link
   *     dev.keelson.client.Kv} for the outcome
   */
  public boolean set(KeptLease session) {
    Put put = Put.of(key, Bytes.EMPTY).withLease(session.id());
    return client.kv().run(Txn.when(key).isAbsent().then(put)).succeeded();
  }

  /**
   * Releases the barrier, which unblocks all waiting processes.
   *
   * @return {@code false} if the barrier was not set
   * @throws dev.keelson.client.KeelsonException on a timeout or an interrupt; see {@link
   *     dev.keelson.client.Kv} for the outcome
   */
  public boolean release() {
    return client.kv().delete(key);
  }

  /**
   * Waits until the barrier is released or not set, also through an outage. A thread that waits
   * passes at a release even if the barrier is set again immediately.
   *
   * @return {@code false} if the timeout expires first
   * @throws InterruptedException if the thread is interrupted, which leaves the barrier unchanged
   */
  public boolean await(Duration limit) throws InterruptedException {
    var first = new AtomicLong(Long.MAX_VALUE);
    Coordination.Step<Boolean> isOpen =
        attempt -> {
          attempt.retryOnDelete(KeyRange.single(key));
          long set = attempt.client().kv().get(key).map(KeyValue::createRevision).orElse(0L);
          boolean released = set == 0 || set > first.getAndAccumulate(set, Math::min);
          return released ? Optional.of(true) : Optional.empty();
        };
    return client.coordination().await("barrier " + key, Deadline.in(limit), isOpen).isPresent();
  }
}
