package dev.keelson.client.recipe;

import static java.util.Objects.requireNonNull;

import dev.keelson.client.Bytes;
import dev.keelson.client.Claim;
import dev.keelson.client.Delete;
import dev.keelson.client.IndefiniteException;
import dev.keelson.client.Txn;
import dev.keelson.client.TxnResult;

/**
 * An element of an {@link AcknowledgedQueue} that this process has claimed. This class is
 * thread-safe.
 *
 * @param <T> the type of the element
 */
public final class Delivery<T> implements AutoCloseable {
  private final Claim claim;
  private final Bytes key;
  private final T element;

  Delivery(Claim claim, Bytes key, T element) {
    this.claim = claim;
    this.key = key;
    this.element = element;
  }

  public T element() {
    return element;
  }

  /** Returns whether the claim is neither closed nor known to be lost. */
  public boolean isHeld() {
    return claim.isHeld();
  }

  /**
   * Runs the action on a new thread if the claim is lost, so that the element is delivered again.
   */
  public void onLoss(Runnable action) {
    claim.onLoss(action);
  }

  /**
   * Removes the element from the queue, and closes this delivery. See {@link #acknowledge(Txn)}.
   */
  public void acknowledge() {
    TxnResult unused = acknowledge(Txn.of());
  }

  /**
   * Executes a transaction and removes the element atomically, and closes this delivery. If the
   * transaction's conditions are false or the store rejects it, the element stays and this delivery
   * is still held. An interrupt does not cancel the call.
   *
   * @throws dev.keelson.client.OwnershipLostException if the claim has been lost or closed, in
   *     which case nothing was executed
   * @throws dev.keelson.client.IndefiniteException if the outcome is unknown; the element is then
   *     delivered again unless the transaction was executed
   */
  public TxnResult acknowledge(Txn transaction) {
    Txn withRemoval = requireNonNull(transaction, "transaction").then(Delete.key(key));
    try {
      TxnResult result = claim.releaseWith(withRemoval);
      if (result.succeeded()) {
        claim.close();
      }
      return result;
    } catch (IndefiniteException e) {
      claim.close();
      throw e;
    }
  }

  /** Returns the element to the queue, unless it was acknowledged. */
  @Override
  public void close() {
    claim.close();
  }
}
