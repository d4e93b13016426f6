package dev.keelson.spring.integration;

import dev.keelson.client.KeelsonClient;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;

/** The equivalent of {@link KeelsonLockRegistry} for Spring Integration 6, with the same keys. */
@SuppressWarnings({"rawtypes", "unchecked"}) // the interface has no type parameter in version 6
public final class KeelsonLockRegistry6 extends NamedLocks implements ExpirableLockRegistry {
  /** Creates a registry with a key prefix, such as {@code locks/}, and a lease TTL. */
  public KeelsonLockRegistry6(KeelsonClient client, String prefix, Duration ttl) {
    super(client, prefix, ttl);
  }

  @Override
  public Lock obtain(Object lockKey) {
    return new NamedLock(this, lockKey);
  }
}
