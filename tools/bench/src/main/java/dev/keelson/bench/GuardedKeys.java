package dev.keelson.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;

/**
 * Keys that are changed only if nobody else has, as Kubernetes changes its objects. Knows their
 * revisions; each belongs to one event loop at a time.
 */
final class GuardedKeys {
  /** 0 for a key that does not exist, or was not seen yet. */
  private final long[] revisions;

  GuardedKeys(int keys) {
    revisions = new long[keys];
  }

  /** The key was written without a guard. */
  void written(int number, long revision) {
    revisions[number] = revision;
  }

  Workload.Request put(int number, ByteString key, ByteString value) {
    var put = PutRequest.newBuilder().setKey(key).setValue(value);
    return change(number, key, RequestOp.newBuilder().setRequestPut(put));
  }

  Workload.Request delete(int number, ByteString key) {
    var delete = DeleteRangeRequest.newBuilder().setKey(key);
    return change(number, key, RequestOp.newBuilder().setRequestDeleteRange(delete));
  }

  private Workload.Request change(int number, ByteString key, RequestOp.Builder change) {
    var look = RangeRequest.newBuilder().setKey(key);
    return new Workload.Request(
        Call.TXN,
        TxnRequest.newBuilder()
            .addCompare(unchangedSince(key, revisions[number]))
            .addSuccess(change)
            .addFailure(RequestOp.newBuilder().setRequestRange(look))
            .build());
  }

  static Compare.Builder unchangedSince(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.MOD)
        .setResult(Compare.CompareResult.EQUAL)
        .setModRevision(revision);
  }

  /** Learns the key's revision from the answer to its last change. */
  Workload.Outcome judge(int number, Message response) {
    if (!(response instanceof TxnResponse txn)) {
      throw new IllegalStateException(
          "unexpected response to a transaction: " + response.getClass());
    }
    if (txn.getSucceeded()) {
      boolean deleted = txn.getResponses(0).hasResponseDeleteRange();
      revisions[number] = deleted ? 0 : txn.getHeader().getRevision();
      return Workload.Outcome.DONE;
    }
    var found = txn.getResponses(0).getResponseRange();
    revisions[number] = found.getKvsCount() == 0 ? 0 : found.getKvs(0).getModRevision();
    return Workload.Outcome.CONFLICT;
  }
}
