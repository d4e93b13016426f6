package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.Claim;
import dev.keelson.client.Condition;
import dev.keelson.client.KeptLease;
import dev.keelson.client.OwnershipLostException;
import dev.keelson.client.Txn;
import dev.keelson.client.TxnResult;
import java.util.concurrent.atomic.AtomicBoolean;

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
  private final Claim claim;
  private final Runnable afterClose;
  private final AtomicBoolean closed = new AtomicBoolean();

  Ownership(Claim claim) {
    this(claim, () -> {});
  }

  Ownership(Claim claim, Runnable afterClose) {
    this.claim = claim;
    this.afterClose = afterClose;
  }

  KeptLease session() {
    return claim.lease();
  }

  /** Returns the fencing token, which is greater than the token of every previous owner. */
  public long token() {
    return claim.token();
  }

  /** Returns the key that represents this ownership. */
  public Bytes key() {
    return claim.key();
  }

  /**
   * Returns whether this ownership is neither released nor known to be lost. The result may be
   * outdated by the time you use it.
   */
  public boolean isHeld() {
    return claim.isHeld();
  }

  /**
   * Runs the action on a new thread when this ownership is lost: its lease or its key is gone, or
   * the client is closed. The action does not run after {@link #close}.
   */
  public void onLoss(Runnable action) {
    claim.onLoss(action);
  }

  /** Returns a transaction condition that holds as long as this ownership is valid. */
  public Condition guard() {
    return Condition.on(key()).createRevisionIs(token()).onlyWhile(this::isHeld);
  }

  /**
   * Executes a transaction if this ownership is still valid. The check and the transaction are
   * atomic.
   *
   * @throws OwnershipLostException if ownership has been lost, in which case the transaction was
   *     not executed
   * @throws dev.keelson.client.KeelsonException on a timeout or an interrupt; see {@link
   *     dev.keelson.client.Kv} for the outcome
   */
  public TxnResult run(Txn transaction) {
    return claim.run(transaction);
  }

  /**
   * Releases this ownership. Waits up to three seconds for the confirmation, even if the thread is
   * interrupted. After that timeout, the release continues in the background.
   */
  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      claim.close();
      afterClose.run();
    }
  }
}
