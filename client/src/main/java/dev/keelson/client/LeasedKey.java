package dev.keelson.client;

import static java.util.Objects.requireNonNull;

import dev.keelson.api.keys.EscapingLogger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A key that exists as long as this process keeps its lease alive. This class is thread-safe.
 *
 * <p>If the lease is lost, for example after a long outage or a restore, the key is recreated with
 * a new lease as soon as no other key of that name exists. If another client deletes or replaces
 * the key while the lease is alive, the key is left unchanged and is no longer registered. Both
 * need permission to read the key.
 */
public final class LeasedKey implements AutoCloseable {
  private final Coordination coordination;
  private final KeelsonClient client;
  private final Bytes key;
  private final Duration ttl;
  private final KeyMonitor monitor;
  private final KeyPermission repairing;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  /** Guards the fields below while the store is read or written. */
  private final ReentrantLock lock = new ReentrantLock();

  /** The last value that the store has accepted. */
  private Bytes value;

  /** A later value that the store has neither confirmed nor refused. */
  private @Nullable Bytes unconfirmed;

  private long writtenRevision;

  /** Whether the key must be created on the current lease. */
  private boolean missing;

  private volatile KeptLease lease;
  private volatile boolean registered;

  private LeasedKey(Coordination coordination, Bytes key, Bytes value, Duration ttl) {
    this.coordination = coordination;
    this.client = coordination.client();
    this.key = key;
    this.value = value;
    this.ttl = ttl;
    this.monitor = new KeyMonitor(coordination, key, this::check);
    this.repairing = KeyPermission.readWrite(client, KeyRange.single(key));
    this.lease = client.leases().keep(ttl);
  }

  static LeasedKey register(Coordination coordination, Bytes key, Bytes value, Duration ttl) {
    var unused = coordination.namespace().outward(key);
    var leased = new LeasedKey(coordination, key, requireNonNull(value, "value"), ttl);
    // Before the write, because other clients see the key before this one has the response.
    var unusedToo =
        leased.released.thenRun(coordination.calls().background().onClose(leased::release));
    try {
      coordination.checkOpen();
      leased.write(Txn.of(), value);
    } catch (KeelsonException e) {
      leased.close();
      coordination.checkOpen();
      throw e;
    }
    leased.monitor.start();
    leased.followLease();
    return leased;
  }

  /** Returns the key, without the client's namespace. */
  public Bytes key() {
    return key;
  }

  /** Returns whether the key exists, as far as this client knows. This method does not block. */
  public boolean isRegistered() {
    return registered && !closed.isDone() && lease.isAlive();
  }

  /**
   * Sets the value of the key, which registers it again if another client has deleted or replaced
   * it. If the lease is lost, the value is used for the next registration. A value that the store
   * refuses, now or at that registration, is discarded, and the key keeps the last accepted value.
   *
   * <p>Waits for a concurrent update or registration first, even if the thread is interrupted. Has
   * no effect after {@link #close}.
   *
   * @throws KeelsonException on a timeout or an interrupt. The value may have been written, and is
   *     used for the next registration in either case
   */
  public void update(Bytes next) {
    requireNonNull(next, "value");
    lock.lock();
    try {
      if (missing || lease.hasEnded()) {
        unconfirmed = next;
      } else {
        write(Txn.of(), next);
      }
    } catch (IndefiniteException | UnavailableException | NotFoundException e) {
      unconfirmed = next;
      throw e;
    } finally {
      lock.unlock();
    }
  }

  /** Writes the latest value that the store accepts. */
  private void rewrite(Txn condition) {
    Bytes latest = unconfirmed;
    try {
      write(condition, latest == null ? value : latest);
    } catch (DefiniteException e) {
      if (latest == null || Failures.isTemporary(e) || e instanceof NotFoundException) {
        throw e;
      }
      write(condition, value);
      if (registered) {
        EscapingLogger.of(LeasedKey.class)
            .log(
                Level.WARNING,
                "failed to update {0}, keeping its previous value: {1}",
                key,
                e.getMessage());
      }
    }
  }

  private void write(Txn condition, Bytes next) {
    TxnResult result = client.kv().run(condition.then(Put.of(key, next).withLease(lease.id())));
    registered = result.succeeded();
    if (registered) {
      value = next;
      unconfirmed = null;
      writtenRevision = result.revision();
      missing = false;
    }
  }

  private void followLease() {
    var unused = lease.lostOr(closed).thenRun(monitor::signal);
  }

  private void check() {
    lock.lock();
    try {
      if (missing || lease.hasEnded()) {
        repairing.requireUnlessPaused(this::repair);
      } else if (!repairing.ifGranted(this::repair, () -> false)) {
        monitor.pause(repairing.remainingPause()); // the watch is denied too
      }
    } finally {
      lock.unlock();
    }
  }

  /** Compares the store with what this object has written, and repairs what was lost. */
  private boolean repair() {
    Optional<KeyValue> found = client.kv().get(key);
    Optional<KeyValue> own = found.filter(kv -> kv.lease() == lease.id() && !lease.hasEnded());
    registered = own.isPresent();
    if (own.isPresent()) {
      boolean isOutdated = missing || own.get().modRevision() < writtenRevision; // by a restore
      if (isOutdated) {
        rewrite(Txn.when(key).leaseIs(lease.id()));
      } else if (unconfirmed != null && unconfirmed.equals(own.get().value())) {
        value = own.get().value(); // only the response was lost
      }
      return true;
    }
    if (lease.hasEnded() || client.leases().find(lease.id()).isEmpty()) {
      replaceLease();
    }
    if (missing && !closed.isDone()) {
      rewrite(Txn.when(key).isAbsent());
    }
    return true;
  }

  private void replaceLease() {
    lease.close();
    lease = client.leases().keep(ttl);
    missing = true;
    monitor.start();
    followLease();
    if (closed.isDone()) {
      lease.close(); // release() may have seen the old lease
    }
  }

  /**
   * Deletes the key by revoking its lease. Waits up to three seconds for the confirmation, even if
   * the thread is interrupted. After that timeout, the release continues in the background.
   */
  @Override
  public void close() {
    boolean unused = coordination.calls().connection().awaitRelease(release());
  }

  /** Without the lock, which is held for a whole call timeout during an outage. */
  private CompletableFuture<?> release() {
    monitor.close();
    closed.complete(null);
    return lease.release().thenRun(() -> released.complete(null));
  }
}
