package dev.keelson.client;

import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.ResponseOp;

/**
 * An immutable operation. Execute it with {@link Kv#run(Op)}, or add it to a {@link Txn} and get
 * its result from {@link TxnResult#of(Op)}.
 *
 * @param <R> the type of the result
 */
public abstract sealed class Op<R> permits Get, Put, Delete, Txn {

  abstract RequestOp request(Namespace namespace);

  abstract R result(ResponseOp response, Namespace namespace);

  /** Whether the operation changes nothing, so that it may be repeated. */
  abstract boolean isRead();
}
