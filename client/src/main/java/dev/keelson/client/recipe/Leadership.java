package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.Claim;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.TxnResult;

/** The leadership won in an {@link Election}. This class is thread-safe. */
public final class Leadership implements AutoCloseable {
  private final Ownership ownership;

  Leadership(Claim claim) {
    this.ownership = new Ownership(claim);
  }

  /** Returns the ownership with which the leader guards its writes. */
  public Ownership ownership() {
    return ownership;
  }

  /** Returns whether this process is still the leader, as far as it knows. */
  public boolean isLeading() {
    return ownership.isHeld();
  }

  /**
   * Updates the value that observers see.
   *
   * @throws dev.keelson.client.OwnershipLostException if this process is no longer the leader
   * @throws dev.keelson.client.KeelsonException on a timeout or an interrupt; see {@link
   *     dev.keelson.client.Kv} for the outcome
   */
  public void proclaim(Bytes value) {
    TxnResult unused =
        ownership.run(Txn.of(Put.of(ownership.key(), value).withLease(ownership.session().id())));
  }

  /**
   * Resigns, so that the next candidate becomes the leader. Waits up to three seconds for the
   * confirmation, even if the thread is interrupted. After that timeout, the release continues in
   * the background.
   */
  @Override
  public void close() {
    ownership.close();
  }
}
