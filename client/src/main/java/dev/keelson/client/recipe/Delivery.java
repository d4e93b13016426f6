package dev.keelson.client.recipe;

import static java.util.Objects.requireNonNull;

import dev.keelson.client.Claim;
import dev.keelson.client.IndefiniteException;
import dev.keelson.client.OwnershipLostException;
import dev.keelson.client.Txn;
import dev.keelson.client.TxnResult;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An element of an {@link AcknowledgedQueue} that this process has claimed. This class is
 * thread-safe.
 *
 * @param <T> the type of the element
 */
public final class Delivery<T> implements AutoCloseable {
  private final Settlement settlement;
  private final Claim claim;
  private final RetryPolicy policy;
  private final T element;
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile boolean hasUnknownOutcome;

  Delivery(Settlement settlement, RetryPolicy policy, T element) {
    this.settlement = settlement;
    this.claim = settlement.held().claim();
    this.policy = policy;
    this.element = element;
  }

  /**
   * Returns 1 for the first delivery of the element, and 1 more for each earlier one. A claim that
   * {@code take} did not return counts only if its client could not withdraw it. An undo or an
   * import can reset the count.
   */
  public int deliveryCount() {
    return settlement.deliveries();
  }

  /** Returns the decoded element. */
  public T element() {
    return element;
  }

  /** Returns whether the claim is neither closed nor known to be lost. */
  public boolean isHeld() {
    return !closed.get() && claim.isHeld();
  }

  /**
   * Runs the action on a new thread if the claim is lost, so that the element is delivered again.
   */
  public void onLoss(Runnable action) {
    claim.onLoss(action);
  }

  /**
   * Removes the element from the queue, and closes this delivery. See {@link #acknowledge(Txn)}. An
   * interrupt does not cancel the call.
   *
   * @throws dev.keelson.client.KeelsonException on a timeout; see {@link dev.keelson.client.Kv} for
   *     the outcome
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
   *     which case this call executed nothing
   * @throws dev.keelson.client.IndefiniteException if the outcome is unknown; the element is then
   *     delivered again unless the transaction was executed. This ends the delivery, so a repeated
   *     call cannot determine the outcome
   * @throws dev.keelson.client.KeelsonException on a timeout; see {@link dev.keelson.client.Kv} for
   *     the outcome
   */
  public TxnResult acknowledge(Txn transaction) {
    requireNonNull(transaction, "transaction");
    if (hasUnknownOutcome) {
      throw new OwnershipLostException(
          "an earlier acknowledgement of "
              + settlement.held().element().key()
              + " has ended its delivery, and may have been executed");
    }
    if (closed.get()) {
      throw new OwnershipLostException(
          "the delivery of " + settlement.held().element().key() + " is closed");
    }
    TxnResult result;
    try {
      result = settlement.remove(transaction);
    } catch (IndefiniteException e) {
      hasUnknownOutcome = true;
      throw e;
    }
    if (result.succeeded()) {
      closed.set(true);
    }
    return result;
  }

  /**
   * As {@link #close}, with this delay instead of the queue's. An interrupt does not end the wait,
   * and the operation continues in the background after a timeout.
   */
  public void retryAfter(Duration delay) {
    RetryPolicy.checkDelay(delay);
    finish(
        deliveryCount() >= policy.maxDeliveries()
            ? settlement::fail
            : () -> settlement.retryAfter(delay));
  }

  /**
   * As {@link #close}, but moves the element to {@link AcknowledgedQueue#failed} immediately. An
   * interrupt does not end the wait, and the operation continues in the background after a timeout.
   * If a permission or a quota prevents the move, the client logs a warning, and the element is
   * delivered again after a minute.
   */
  public void reject() {
    finish(() -> settlement.setAside(settlement.queue().keys.failed(), "its consumer rejected it"));
  }

  /**
   * Returns the element to the queue after the retry delay, unless it was acknowledged. After its
   * last allowed delivery, the element moves to {@link AcknowledgedQueue#failed} instead.
   *
   * <p>Waits up to three seconds, even if the thread is interrupted, and continues in the
   * background after that timeout. If the store fails, the element returns without a delay.
   */
  @Override
  public void close() {
    retryAfter(policy.delayAfter(deliveryCount()));
  }

  private void finish(Runnable action) {
    if (!closed.getAndSet(true)) {
      settlement.close(action);
    }
  }
}
