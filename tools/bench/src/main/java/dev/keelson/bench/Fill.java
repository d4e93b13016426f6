package dev.keelson.bench;

import com.google.protobuf.Message;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import java.util.function.IntFunction;

/** Writes the keys before a load: one event loop's part of them, every n-th. */
final class Fill implements Workload {
  /** From so many keys on they are written by transactions: single puts would take minutes. */
  static final int MANY_KEYS = 50_000;

  /** What etcd allows by default. */
  private static final int MOST_PUTS = 128;

  /** A transaction goes beyond it by one put at most. */
  private static final int TXN_BYTES = 32 << 10;

  /** With hundreds under way, etcd lets requests time out and loses its leader. */
  static final int MOST_TXNS = 16;

  private final LoadPlan plan;
  private final int step;
  private final IntFunction<PutRequest.Builder> puts;
  private final GuardedKeys guarded;

  /** The numbers of the keys that each client waits for: from one, and below the other. */
  private final int[] from;

  private final int[] to;
  private int next;
  private int underWay;

  /**
   * The keys {@code first}, {@code first + step} and so on.
   *
   * @param guarded learns their revisions, if the plan guards keys
   */
  Fill(
      LoadPlan plan,
      int first,
      int step,
      IntFunction<PutRequest.Builder> puts,
      GuardedKeys guarded) {
    this.plan = plan;
    this.next = first;
    this.step = step;
    this.puts = puts;
    this.guarded = guarded;
    this.from = new int[plan.clients()];
    this.to = new int[plan.clients()];
  }

  /** Nothing may be sent now; an answer may make room. */
  @Override
  public boolean exhausted() {
    return next >= plan.keys() || (writesTxns() && underWay >= MOST_TXNS);
  }

  private boolean writesTxns() {
    return plan.keys() >= MANY_KEYS;
  }

  @Override
  public Request next(int client) {
    from[client] = next;
    var request = writesTxns() ? new Request(Call.TXN, txn()) : new Request(Call.PUT, put());
    to[client] = next;
    underWay++;
    return request;
  }

  private PutRequest put() {
    var put = puts.apply(next).build();
    next += step;
    return put;
  }

  private TxnRequest txn() {
    var txn = TxnRequest.newBuilder();
    int bytes = 0;
    while (next < plan.keys() && bytes < TXN_BYTES && txn.getSuccessCount() < MOST_PUTS) {
      var put = put();
      bytes += put.getSerializedSize();
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
    }
    return txn.build();
  }

  @Override
  public Outcome judge(int client, Message response) {
    underWay--;
    if (plan.guardsKeys()) {
      var header =
          response instanceof PutResponse put
              ? put.getHeader()
              : ((TxnResponse) response).getHeader();
      for (int number = from[client]; number < to[client]; number += step) {
        guarded.written(number, header.getRevision());
      }
    }
    return Outcome.DONE;
  }

  /** Stops the run: a load on incomplete keys would measure something else. */
  @Override
  public void failed(int client) {
    next = plan.keys();
  }
}
