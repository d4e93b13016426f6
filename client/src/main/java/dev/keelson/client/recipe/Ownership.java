package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.Condition;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeptLease;
import dev.keelson.client.OwnershipLostException;
import dev.keelson.client.Txn;
import dev.keelson.client.TxnResult;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The ownership of a lock, permit or leadership. This class is thread-safe.
 *
 * <p>Ownership can be lost at any time. After the session's lease expires, another process may
 * become the owner before this process notices, for example after a long pause.
 *
 * <ul>
 *   <li>Use {@link #run} for every write that only the owner may make. The store rejects the write
 *       if ownership has been lost.
 *   <li>Pass {@link #token} to external resources, which must reject any token lower than the
 *       highest that they have seen.
 *   <li>Use {@link #isHeld} only as a hint to stop early. It does not provide mutual exclusion.
 * </ul>
 */
public final class Ownership implements AutoCloseable {
  private final KeelsonClient client;
  private final KeptLease session;
  private final Bytes key;
  private final long token;
  private final @Nullable Runnable release;
  private final AtomicBoolean closed = new AtomicBoolean();

  Ownership(KeelsonClient client, KeptLease session, Bytes key, long token) {
    this(client, session, key, token, null);
  }

  /** With a release that ends a session which serves only this ownership. */
  Ownership(
      KeelsonClient client, KeptLease session, Bytes key, long token, @Nullable Runnable release) {
    this.release = release;
    this.client = client;
    this.session = session;
    this.key = key;
    this.token = token;
  }

  KeptLease session() {
    return session;
  }

  /** Returns the fencing token, which is greater than the token of every previous owner. */
  public long token() {
    return token;
  }

  /** Returns the key that represents this ownership. */
  public Bytes key() {
    return key;
  }

  /**
   * Returns whether the session is known to be alive and this ownership has not been released. The
   * result may be outdated by the time you use it.
   */
  public boolean isHeld() {
    return !closed.get() && session.isAlive();
  }

  /** Returns a transaction condition that holds as long as this ownership is valid. */
  public Condition guard() {
    return Condition.on(key).createRevisionIs(token);
  }

  /**
   * Executes a transaction if this ownership is still valid. The check and the transaction are
   * atomic.
   *
   * @throws OwnershipLostException if ownership has been lost, in which case the transaction was
   *     not executed
   */
  public TxnResult run(Txn transaction) {
    TxnResult outer = client.kv().run(Txn.when(guard()).then(transaction));
    if (!outer.succeeded()) {
      throw new OwnershipLostException(key + " with token " + token + " is no longer held");
    }
    return outer.of(transaction);
  }

  /**
   * Releases this ownership. Waits up to three seconds for the confirmation, even if the thread is
   * interrupted. During an outage, the release continues in the background.
   */
  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    if (release == null) {
      QueueKeyRemoval.of(client, session, key, guard());
    } else {
      release.run();
    }
  }
}
