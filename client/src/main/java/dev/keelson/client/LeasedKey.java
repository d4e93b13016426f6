package dev.keelson.client;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A key that exists as long as this process keeps its lease alive. This class is thread-safe.
 *
 * <p>If the lease is lost, for example after a long outage, the key is recreated with a new lease.
 * The key does not exist in between. If another client has deleted, modified or recreated the key,
 * the key is left unchanged.
 */
public final class LeasedKey implements AutoCloseable {
  private static final Logger LOG = System.getLogger(LeasedKey.class.getName());
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final Leases leases;
  private final Kv kv;
  private final Calls calls;
  private final Bytes key;
  private final Duration ttl;

  /**
   * Guards the fields below while a lease is granted and the key put: threads of users and of the
   * client may do so.
   */
  private final ReentrantLock lock = new ReentrantLock();

  private Bytes value;
  private volatile KeptLease lease;
  private volatile boolean registered;
  private volatile boolean closed;

  private LeasedKey(Leases leases, Kv kv, Calls calls, Registration first) {
    this.leases = leases;
    this.kv = kv;
    this.calls = calls;
    this.key = first.key;
    this.value = first.value;
    this.ttl = first.ttl;
    this.lease = first.lease;
    this.registered = true;
  }

  /** The key, its value and its lease. */
  private record Registration(Bytes key, Bytes value, Duration ttl, KeptLease lease) {}

  static LeasedKey register(
      Leases leases, Kv kv, Calls calls, Bytes key, Bytes value, Duration ttl) {
    KeptLease lease = leases.keep(ttl);
    try {
      PutResult unused = kv.run(Put.of(key, value).withLease(lease.id()));
    } catch (KeelsonException e) {
      lease.close();
      throw e;
    }
    var registered = new LeasedKey(leases, kv, calls, new Registration(key, value, ttl, lease));
    registered.followEnd(lease);
    return registered;
  }

  public Bytes key() {
    return key;
  }

  /** Returns whether the key exists, as far as this client knows. This method does not block. */
  public boolean isRegistered() {
    return registered && lease.isAlive();
  }

  /**
   * Sets the value of the key. If the key is not currently registered, the value is used for the
   * next registration.
   */
  public void update(Bytes next) {
    lock.lock();
    try {
      value = next;
      if (registered && !closed) {
        PutResult unused = kv.run(Put.of(key, next).withLease(lease.id()));
      }
    } finally {
      lock.unlock();
    }
  }

  private void followEnd(KeptLease watched) {
    var unused =
        watched
            .ended()
            .thenAccept(
                how -> {
                  if (how == KeptLease.End.GONE || how == KeptLease.End.NOT_RENEWED) {
                    again();
                  }
                });
  }

  /** Registers the key again. Runs on the executor. */
  private void again() {
    lock.lock();
    try {
      registered = false;
      if (closed || calls.isClosed()) {
        return;
      }
      lease.close(); // a put with unknown result may have used it
      boolean unused = leases.revoke(lease.id());
      // The old lease is gone with its key, so a key that exists now belongs to another client.
      KeptLease next = leases.keep(ttl);
      lease = next;
      if (closed) {
        next.close(); // close() may have seen the old lease
        return;
      }
      Put put = Put.of(key, value).withLease(next.id());
      if (!kv.run(Txn.when(key).isAbsent().then(put)).succeeded()) {
        LOG.log(Level.WARNING, "not recreating leased key {0}: another client has created it", key);
        next.close();
        return;
      }
      registered = true;
      followEnd(next);
    } catch (ClientClosedException e) {
      LOG.log(Level.DEBUG, "not recreating leased key: the client is closed");
    } catch (KeelsonException e) {
      LOG.log(
          Level.WARNING, "failed to recreate leased key {0}, retrying: {1}", key, e.getMessage());
      calls.loop().after(PAUSE, this::againAside);
    } finally {
      lock.unlock();
    }
  }

  private void againAside() {
    try {
      calls.config().executor().execute(this::again);
    } catch (RejectedExecutionException e) {
      LOG.log(
          Level.WARNING, "failed to recreate leased key {0}: the executor rejected the task", key);
    }
  }

  /** Deletes the key by revoking its lease. */
  @Override
  public void close() {
    // Without the lock, which is held for a whole call timeout during an outage.
    closed = true;
    registered = false;
    lease.close();
  }
}
