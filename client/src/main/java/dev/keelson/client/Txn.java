package dev.keelson.client;

import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.ResponseOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * An atomic transaction. If all conditions hold, it executes the {@link #then} operations,
 * otherwise the {@link #orElse} operations. Either all operations of the branch take effect at one
 * revision, or none does. A branch may contain nested transactions.
 *
 * <p>Instances are immutable, and methods return a modified copy.
 *
 * <pre>{@code
 * var read = Get.key("b");
 * TxnResult result = kv.run(Txn.when("a").modRevisionIs(7).then(Put.of("a", "x")).orElse(read));
 * }</pre>
 */
public final class Txn extends Op<TxnResult> {
  private final List<Condition> conditions;
  private final List<Op<?>> success;
  private final List<Op<?>> failure;

  private Txn(List<Condition> conditions, List<Op<?>> success, List<Op<?>> failure) {
    this.conditions = conditions;
    this.success = success;
    this.failure = failure;
  }

  /** Starts a transaction with a condition on a key. */
  public static ConditionStep when(String key) {
    return when(Bytes.of(key));
  }

  /** As {@link #when(String)}, with a binary key. */
  public static ConditionStep when(Bytes key) {
    return when(KeyRange.single(key));
  }

  /**
   * Starts a transaction with a condition that must hold for every key in the range. If the range
   * contains no keys, it is compared like a key that does not exist.
   */
  public static ConditionStep when(KeyRange range) {
    return new ConditionStep(of(), range);
  }

  /** Starts a transaction that requires all given conditions. */
  public static Txn when(Condition... conditions) {
    return new Txn(List.of(conditions), List.of(), List.of());
  }

  /** Returns an unconditional transaction that executes all given operations at one revision. */
  public static Txn of(Op<?>... operations) {
    return new Txn(List.of(), List.of(operations), List.of());
  }

  /** Starts an additional condition on a key. */
  public ConditionStep and(String key) {
    return and(Bytes.of(key));
  }

  /** As {@link #and(String)}, with a binary key. */
  public ConditionStep and(Bytes key) {
    return and(KeyRange.single(key));
  }

  /** Starts an additional condition that must hold for every key in the range. */
  public ConditionStep and(KeyRange range) {
    return new ConditionStep(this, range);
  }

  /** Returns a copy that also requires the given condition. */
  public Txn and(Condition condition) {
    return new Txn(join(conditions, Stream.of(condition)), success, failure);
  }

  /** Returns a copy that also executes the given operations if all conditions hold. */
  public Txn then(Op<?>... operations) {
    return new Txn(conditions, join(success, Stream.of(operations)), failure);
  }

  /** Returns a copy that also executes the given operations if any condition does not hold. */
  public Txn orElse(Op<?>... operations) {
    return new Txn(conditions, success, join(failure, Stream.of(operations)));
  }

  TxnRequest message(Namespace namespace) {
    var message = TxnRequest.newBuilder();
    conditions.forEach(one -> message.addCompare(namespace.outward(one.compare())));
    success.forEach(one -> message.addSuccess(one.request(namespace)));
    failure.forEach(one -> message.addFailure(one.request(namespace)));
    return message.build();
  }

  TxnResult result(TxnResponse response, Namespace namespace) {
    List<Op<?>> done = response.getSucceeded() ? success : failure;
    var results = new ArrayList<TxnResult.Done>();
    for (int i = 0; i < done.size(); i++) {
      Op<?> one = done.get(i);
      ResponseOp part = response.getResponses(i);
      if (part.hasResponseTxn()) { // its own header is empty
        var nested = part.getResponseTxn().toBuilder().setHeader(response.getHeader());
        part = ResponseOp.newBuilder().setResponseTxn(nested).build();
      }
      results.add(new TxnResult.Done(one, one.result(part, namespace)));
    }
    return new TxnResult(response.getHeader().getRevision(), response.getSucceeded(), results);
  }

  @Override
  RequestOp request(Namespace namespace) {
    return RequestOp.newBuilder().setRequestTxn(message(namespace)).build();
  }

  @Override
  TxnResult result(ResponseOp response, Namespace namespace) {
    return result(response.getResponseTxn(), namespace);
  }

  @Override
  boolean isRead() {
    return Stream.concat(success.stream(), failure.stream()).allMatch(Op::isRead);
  }

  private static <T> List<T> join(List<T> some, Stream<? extends T> more) {
    return Stream.<T>concat(some.stream(), more).toList();
  }

  /** An incomplete condition. Call one of the comparison methods to add it to the transaction. */
  public static final class ConditionStep extends Condition.Chooser<Txn> {
    private final Txn txn;

    private ConditionStep(Txn txn, KeyRange range) {
      super(range);
      this.txn = txn;
    }

    @Override
    Txn chosen(Condition condition) {
      return txn.and(condition);
    }
  }
}
