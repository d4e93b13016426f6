package dev.keelson.spring.integration;

import dev.keelson.client.Coordination;
import dev.keelson.client.Deadline;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Txn;
import dev.keelson.client.recipe.DistributedLock;
import dev.keelson.client.recipe.Ownership;
import dev.keelson.spring.integration.NamedLocks.Entry;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/** A reentrant view of a {@link DistributedLock}. Its state is in the registry. */
class NamedLock implements Lock {
  /** Longer than any program runs, and short enough for arithmetic in nanoseconds. */
  private static final long FOREVER = Long.MAX_VALUE / 4;

  private final NamedLocks registry;
  private final String name;

  NamedLock(NamedLocks registry, Object lockKey) {
    this.registry = registry;
    this.name = registry.nameOf(lockKey);
  }

  @Override
  public void lock() {
    lock(registry.ttl);
  }

  public void lock(Duration ttl) {
    if (!acquireUninterruptibly(FOREVER, ttl)) {
      throw lost();
    }
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    if (!acquire(FOREVER, registry.ttl)) {
      throw lost();
    }
  }

  @Override
  public boolean tryLock() {
    return acquireUninterruptibly(0, registry.ttl);
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    return acquire(unit.toNanos(time), registry.ttl);
  }

  public boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException {
    return acquire(TimeUnit.NANOSECONDS.convert(waitTime), ttl);
  }

  private boolean acquireUninterruptibly(long nanos, Duration ttl) {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return acquire(nanos, ttl);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private boolean acquire(long nanos, Duration ttl) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException("interrupted before acquiring " + name);
    }
    boolean timed = nanos < FOREVER;
    Entry held = registry.heldEntry(name);
    if (held != null) {
      return reenter(held, timed);
    }
    long deadline = System.nanoTime() + Math.max(0, Math.min(nanos, FOREVER));
    Entry entry = registry.join(name);
    boolean acquired = false;
    try {
      var limit = Deadline.in(Duration.ofNanos(deadline - System.nanoTime()));
      if (registry.client.coordination().acquire(entry.turn, limit)
          && entry.local.tryLock()
          && (!timed || outlastsHolder(deadline))) {
        Duration left = Duration.ofNanos(deadline - System.nanoTime());
        entry.owner = new DistributedLock(registry.client, name, ttl).tryAcquire(left).orElse(null);
        acquired = entry.owner != null;
      }
      return acquired;
    } finally {
      if (!acquired) {
        registry.leave(name, entry);
      }
    }
  }

  @SuppressWarnings("LockNotBeforeTry") // unlock() releases it
  private boolean reenter(Entry entry, boolean timed) {
    if (entry.owner != null && isValid(entry.owner)) {
      entry.local.lock();
      return true;
    }
    if (timed) {
      // A leader initiator does not unlock after a failed heartbeat, but simply tries again.
      registry.leave(name, entry);
    }
    return false;
  }

  /** Asks the store, because a watch reports a loss only after a delay. */
  private boolean isValid(Ownership owner) {
    try {
      return owner.isHeld() && registry.briefReads.run(Txn.when(owner.guard())).succeeded();
    } catch (KeelsonException e) {
      return owner.isHeld();
    }
  }

  /**
   * Waits without writing until the present holder is gone. Followers call {@code tryLock} twice a
   * second, and would otherwise fill the history by joining and leaving the queue.
   */
  private boolean outlastsHolder(long deadline) throws InterruptedException {
    Get first = Get.prefix(name + "/").ascendingBy(Get.Order.CREATE_REVISION).limit(1);
    var firstHolder = new AtomicLong(Long.MAX_VALUE);
    Coordination.Step<Boolean> isGone =
        attempt -> {
          Optional<KeyValue> holder;
          try {
            holder = registry.briefReads.run(first).first();
          } catch (KeelsonException e) {
            return Optional.of(
                true); // the acquisition waits through the outage, or reports the error
          }
          long token = holder.map(KeyValue::createRevision).orElse(0L);
          if (holder.isEmpty() || token > firstHolder.getAndAccumulate(token, Math::min)) {
            return Optional.of(true);
          }
          attempt.retryOnDelete(KeyRange.single(holder.get().key()));
          return Optional.empty();
        };
    var limit = Deadline.in(Duration.ofNanos(deadline - System.nanoTime()));
    return registry.client.coordination().await(name, limit, isGone).isPresent();
  }

  @Override
  public void unlock() {
    Entry entry = registry.heldEntry(name);
    if (entry == null) {
      throw NamedLocks.notHeld(name);
    }
    if (entry.local.getHoldCount() > 1) {
      entry.local.unlock();
      return;
    }
    boolean held = entry.owner != null && entry.owner.isHeld();
    registry.leave(name, entry);
    if (!held) {
      throw lost();
    }
  }

  /** The type that Spring Integration's own registries throw. */
  private ConcurrentModificationException lost() {
    return new ConcurrentModificationException(
        name + " was lost while this thread held it, so another process may have acquired it");
  }

  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("a distributed lock has no conditions");
  }

  @Override
  public String toString() {
    return name;
  }
}
