package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.Get;
import dev.keelson.client.GetResult;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeptLease;
import dev.keelson.client.KeyRange;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.WatchSpec;
import java.time.Duration;
import java.util.function.UnaryOperator;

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

  public Barrier(KeelsonClient client, String name) {
    this.client = client;
    this.key = Bytes.of(name);
  }

  /**
   * Sets the barrier.
   *
   * @return {@code false} if the barrier was already set
   */
  public boolean set() {
    return client.kv().putIfAbsent(key, Bytes.EMPTY);
  }

  /**
   * Sets the barrier until it is released or the session's lease expires or is revoked.
   *
   * @return {@code false} if the barrier was already set
   */
  public boolean set(KeptLease session) {
    Put put = Put.of(key, Bytes.EMPTY).withLease(session.id());
    return client.kv().run(Txn.when(key).isAbsent().then(put)).succeeded();
  }

  /**
   * Releases the barrier, which unblocks all waiting processes.
   *
   * @return {@code false} if the barrier was not set
   */
  public boolean release() {
    return client.kv().delete(key);
  }

  /**
   * Waits until the barrier is not set.
   *
   * @return {@code false} if the timeout expires first
   */
  public boolean await(Duration limit) throws InterruptedException {
    Deadline deadline = Deadline.in(limit);
    while (true) {
      GetResult seen = client.kv().run(Get.key(key));
      if (seen.first().isEmpty()) {
        return true;
      }
      if (deadline.isOver()) {
        return false;
      }
      var deletion =
          WatchSpec.of(KeyRange.single(key)).fromRevision(seen.revision() + 1).withoutPuts();
      NextChange.await(client, deletion, UnaryOperator.identity(), deadline);
    }
  }
}
