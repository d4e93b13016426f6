package dev.keelson.spring.integration;

import dev.keelson.client.KeelsonClient;
import java.time.Duration;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;

/**
 * A lock registry for Spring Integration 7. Creating it does not contact the cluster. This class is
 * thread-safe.
 *
 * <p>Locks are reentrant, and their leases are renewed until they are unlocked. A TTL therefore
 * limits only how long a crashed or disconnected holder blocks others. After a thread has lost a
 * lock, its next {@code tryLock} returns {@code false} and gives up all of the thread's holds.
 */
public final class KeelsonLockRegistry extends NamedLocks
    implements ExpirableLockRegistry<DistributedLock> {
  /**
   * Creates a registry.
   *
   * @param prefix the prefix of the keys, such as {@code locks/}
   * @param ttl the TTL of locks that are acquired without one
   */
  public KeelsonLockRegistry(KeelsonClient client, String prefix, Duration ttl) {
    super(client, prefix, ttl);
  }

  /** Returns the lock that is named by {@code lockKey.toString()}. */
  @Override
  public DistributedLock obtain(Object lockKey) {
    return new WithTtl(this, lockKey);
  }

  private static final class WithTtl extends NamedLock implements DistributedLock {
    WithTtl(NamedLocks registry, Object lockKey) {
      super(registry, lockKey);
    }
  }
}
