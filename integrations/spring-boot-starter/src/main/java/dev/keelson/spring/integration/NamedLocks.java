package dev.keelson.spring.integration;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Kv;
import dev.keelson.client.recipe.Ownership;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** The part of a lock registry that does not depend on the version of Spring Integration. */
public abstract class NamedLocks implements AutoCloseable {
  private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  final KeelsonClient client;
  final Duration ttl;

  /** For reads that a lock can do without. They must not delay noticing an expired lease. */
  final Kv briefReads;

  private final String prefix;

  private final ReentrantLock guard = new ReentrantLock();
  private final Condition idle = guard.newCondition();
  private final Map<String, Entry> inUse = new HashMap<>();

  /** Exists only while a thread holds or waits for the lock. */
  static final class Entry {
    /** Threads queue here, because closing the client cannot end a wait for {@code local}. */
    final Semaphore turn = new Semaphore(1, true);

    final ReentrantLock local = new ReentrantLock();

    /** Guarded by {@code local}. */
    @Nullable Ownership owner;

    private int users;
  }

  NamedLocks(KeelsonClient client, String prefix, Duration ttl) {
    if (ttl.isNegative() || ttl.isZero()) {
      throw new IllegalArgumentException("lease TTL must be positive: " + ttl);
    }
    this.client = client;
    this.prefix = prefix;
    this.ttl = ttl;
    this.briefReads = client.kv().within(Duration.ofMillis(Math.max(500, ttl.toMillis() / 10)));
  }

  /**
   * Returns this thread's ownership of a lock, for its fencing token and for guarded transactions.
   * Release it only by unlocking the lock.
   *
   * @throws IllegalMonitorStateException if this thread does not hold the lock
   */
  public Ownership ownership(Object lockKey) {
    String name = nameOf(lockKey);
    Entry entry = heldEntry(name);
    if (entry == null || entry.owner == null) {
      throw notHeld(name);
    }
    return entry.owner;
  }

  /** Does nothing, because the registry forgets a lock as soon as no thread uses it. */
  public void expireUnusedOlderThan(long age) {}

  /**
   * Waits up to one second for threads to unlock. A leader initiator unlocks in the background when
   * it stops, and would report the lock as lost if the client were closed first.
   */
  @Override
  public void close() {
    guard.lock();
    try {
      long left = CLOSE_NANOS;
      while (!inUse.isEmpty() && left > 0) {
        left = idle.awaitNanos(left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      guard.unlock();
    }
  }

  /** In etcd's key layout, the lock "a" would otherwise wait for the lock "a/b". */
  String nameOf(Object lockKey) {
    return prefix + lockKey.toString().replace("%", "%25").replace("/", "%2F");
  }

  static IllegalMonitorStateException notHeld(String name) {
    return new IllegalMonitorStateException("this thread does not hold " + name + ", or lost it");
  }

  @Nullable Entry heldEntry(String name) {
    guard.lock();
    try {
      Entry entry = inUse.get(name);
      return entry != null && entry.local.isHeldByCurrentThread() ? entry : null;
    } finally {
      guard.unlock();
    }
  }

  Entry join(String name) {
    guard.lock();
    try {
      Entry entry = inUse.computeIfAbsent(name, unused -> new Entry());
      entry.users++;
      return entry;
    } finally {
      guard.unlock();
    }
  }

  /** Gives up all holds of this thread, and its use of the entry. */
  void leave(String name, Entry entry) {
    boolean hasTurn = entry.local.isHeldByCurrentThread();
    try {
      if (hasTurn && entry.owner != null) {
        Ownership owner = entry.owner;
        entry.owner = null;
        owner.close();
      }
    } finally {
      while (entry.local.isHeldByCurrentThread()) {
        entry.local.unlock();
      }
      if (hasTurn) {
        entry.turn.release();
      }
      forget(name, entry);
    }
  }

  private void forget(String name, Entry entry) {
    guard.lock();
    try {
      if (--entry.users == 0) {
        inUse.remove(name);
        idle.signalAll();
      }
    } finally {
      guard.unlock();
    }
  }

  int size() {
    guard.lock();
    try {
      return inUse.size();
    } finally {
      guard.unlock();
    }
  }
}
