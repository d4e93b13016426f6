package dev.keelson.client.shedlock;

import dev.keelson.client.Bytes;
import dev.keelson.client.Delete;
import dev.keelson.client.Get;
import dev.keelson.client.IndefiniteException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.support.Utils;

/**
 * A ShedLock provider whose locks can be extended and have a {@linkplain JobLock fencing token}.
 * Creating it does not contact the cluster. This class is thread-safe.
 *
 * <p>A lock is the key {@code shedlock:ENVIRONMENT:NAME} on a lease, as in ShedLock's provider for
 * jetcd, so the two providers exclude each other. The clocks of different hosts are never compared.
 */
public final class KeelsonLockProvider implements ExtensibleLockProvider {
  private static final int MAX_ATTEMPTS = 2;

  private final KeelsonClient client;
  private final String prefix;

  /** Creates a provider for the environment {@code default}. */
  public KeelsonLockProvider(KeelsonClient client) {
    this(client, "default");
  }

  /** Creates a provider whose locks are independent of those of other environments. */
  public KeelsonLockProvider(KeelsonClient client, String environment) {
    this.client = client;
    this.prefix = "shedlock:" + environment + ":";
  }

  /**
   * Acquires the lock if it is free. Does not wait for another holder.
   *
   * @throws LockException if a call to the cluster fails, including on a timeout or an interrupt.
   *     If the key was created, it is deleted in the background
   */
  @Override
  public Optional<SimpleLock> lock(LockConfiguration configuration) {
    Bytes key = Bytes.of(prefix + configuration.getName());
    try {
      // A read first, so that the instances that skip the job write nothing.
      if (client.kv().get(key).isPresent()) {
        return Optional.empty();
      }
      long lease = JobLock.grantUntil(client, configuration.getLockAtMostUntil());
      Optional<KeyValue> created = create(key, lease, configuration.getLockAtMostUntil());
      if (created.isEmpty()) {
        JobLock.discard(client, lease);
        return Optional.empty();
      }
      var lock = JobLock.open(client, created.get(), configuration.getLockAtMostUntil());
      return Optional.of(new Handle(lock, configuration));
    } catch (KeelsonException e) {
      throw new LockException("failed to acquire " + key + ": " + e.getMessage(), e);
    }
  }

  /** Returns the key, or empty if it belongs to another lease. */
  private Optional<KeyValue> create(Bytes key, long lease, Instant until) {
    String holder = "ADDED:" + Utils.toIsoString(ClockProvider.now()) + "@" + Utils.getHostname();
    Get existing = Get.key(key);
    Txn create =
        Txn.when(key)
            .isAbsent()
            .then(Put.of(key, Bytes.of(holder)).withLease(lease), existing)
            .orElse(existing);
    for (int attempt = 1; ; attempt++) {
      try {
        return client.kv().run(create).of(existing).first().filter(found -> found.lease() == lease);
      } catch (KeelsonException e) {
        // The lease identifies a key that an attempt with a lost response has created.
        if (!(e instanceof IndefiniteException) || attempt == MAX_ATTEMPTS) {
          Txn undo = Txn.when(key).leaseIs(lease).then(Delete.key(key));
          JobLock.runLater(client, undo, ClockProvider.now(), until);
          throw e;
        }
      }
    }
  }

  /** Unlike ShedLock's base class, remains valid after a failed extension, to be unlocked. */
  private static final class Handle implements SimpleLock {
    private final JobLock lock;
    private final LockConfiguration configuration;
    private final AtomicBoolean used = new AtomicBoolean();

    Handle(JobLock lock, LockConfiguration configuration) {
      this.lock = lock;
      this.configuration = configuration;
    }

    /**
     * Releases the lock, but not before {@code lockAtLeastFor} has passed. After a timeout or an
     * interrupt, returns normally and continues the release in the background.
     */
    @Override
    public void unlock() {
      checkUnused(used.getAndSet(true));
      lock.close(configuration.getLockAtLeastUntil());
    }

    /**
     * Extends the lock, or returns an empty optional if the lock has expired.
     *
     * @throws LockException on a timeout or an interrupt. The lock keeps its previous expiry, and
     *     you can still unlock it
     */
    @Override
    public Optional<SimpleLock> extend(Duration atMostFor, Duration atLeastFor) {
      checkUnused(used.get());
      String name = configuration.getName();
      var next = new LockConfiguration(ClockProvider.now(), name, atMostFor, atLeastFor);
      try {
        if (!lock.holdUntil(next.getLockAtMostUntil())) {
          return Optional.empty();
        }
      } catch (KeelsonException e) {
        throw new LockException("failed to extend " + name + ": " + e.getMessage(), e);
      }
      used.set(true);
      return Optional.of(new Handle(lock, next));
    }

    private void checkUnused(boolean wasUsed) {
      if (wasUsed) {
        throw new IllegalStateException(
            "lock " + configuration.getName() + " has already been unlocked or extended");
      }
    }
  }
}
