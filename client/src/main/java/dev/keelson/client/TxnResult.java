package dev.keelson.client;

import java.util.List;

/** The result of a {@link Txn}. */
public final class TxnResult {
  /** An operation of the executed branch, and its result. */
  record Done(Op<?> operation, Object result) {}

  private final long revision;
  private final boolean succeeded;
  private final List<Done> done;

  TxnResult(long revision, boolean succeeded, List<Done> done) {
    this.revision = revision;
    this.succeeded = succeeded;
    this.done = List.copyOf(done);
  }

  /**
   * Returns the revision of the store after the transaction. If the transaction modified the store,
   * this is the revision of its writes.
   */
  public long revision() {
    return revision;
  }

  /** Returns whether all conditions held. */
  public boolean succeeded() {
    return succeeded;
  }

  /**
   * Returns the result of an operation in the executed branch.
   *
   * @param operation the same instance that was added to the transaction
   * @throws IllegalArgumentException if the operation is not in the executed branch
   */
  @SuppressWarnings("unchecked") // the same operation's result method has created it
  public <R> R of(Op<R> operation) {
    for (Done one : done) {
      if (one.operation() == operation) {
        return (R) one.result();
      }
    }
    throw new IllegalArgumentException(
        "the operation is not in the executed branch of the transaction (succeeded="
            + succeeded
            + ")");
  }
}
