package dev.keelson.client.controller;

import dev.keelson.client.Bytes;
import dev.keelson.client.Condition;
import dev.keelson.client.Get;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Op;
import dev.keelson.client.Txn;
import dev.keelson.client.TxnResult;
import dev.keelson.client.recipe.Leadership;
import java.util.List;
import java.util.Optional;

/** The reads and fenced writes of one call of a {@link Reconciler}. It is not thread-safe. */
public final class Context {
  private final Term<?> term;
  private final Bytes key;
  private long revision;

  Context(Term<?> term, Bytes key, long revision) {
    this.term = term;
    this.key = key;
    this.revision = revision;
  }

  /**
   * Executes a transaction only if this controller is still the leader and the reconciled key is
   * unchanged. The checks and the transaction are atomic. Changes that were made through this
   * context do not count as a conflict.
   *
   * @return the result of your transaction, whose own conditions may have failed
   * @throws ConflictException if the reconciled key has changed
   * @throws dev.keelson.client.OwnershipLostException if the leadership has been lost
   * @throws dev.keelson.client.KeelsonException on a timeout or an interrupt; see {@link
   *     dev.keelson.client.Kv} for the outcome
   */
  public TxnResult run(Txn transaction) {
    Get after = Get.key(key).keysOnly();
    TxnResult result =
        term.runAsLeader(
            Txn.when(Condition.on(key).modRevisionIs(revision)).then(transaction, after));
    if (!result.succeeded()) {
      throw new ConflictException(key);
    }
    revision = result.of(after).first().map(KeyValue::modRevision).orElse(0L);
    return result.of(transaction);
  }

  /**
   * Executes the operations in one transaction, as {@link #run(Txn)} does.
   *
   * @throws dev.keelson.client.KeelsonException on a timeout or an interrupt; see {@link
   *     dev.keelson.client.Kv} for the outcome
   */
  public TxnResult run(Op<?>... operations) {
    return run(Txn.of(operations));
  }

  /**
   * Returns the keys under a prefix from the controller's cache, in key order and at one revision.
   * The cache may lag behind the store, including your own writes, so make a write that depends on
   * the result conditional.
   *
   * @throws IllegalArgumentException if the prefix is not within a prefix that the controller
   *     watches
   */
  public List<KeyValue> list(String prefix) {
    Bytes bytes = Bytes.of(prefix);
    return term.sourceOf(bytes).list(bytes);
  }

  /** Returns one key from the controller's cache, with the same limits as {@link #list}. */
  public Optional<KeyValue> get(String fullKey) {
    Bytes bytes = Bytes.of(fullKey);
    return term.sourceOf(bytes).get(bytes);
  }

  /**
   * Returns the current leadership, whose fencing token protects external resources. The result is
   * empty if the controller has no election.
   */
  public Optional<Leadership> leadership() {
    return term.leadership();
  }
}
