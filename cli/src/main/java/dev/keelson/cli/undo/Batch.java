package dev.keelson.cli.undo;

import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import java.util.List;

/** Writes keys in one transaction, in which each key has a nested transaction as its guard. */
final class Batch {
  /** Members allow 128 operations over all levels by default: 63 groups, 64 keys and 1 guard. */
  static final int MAX_KEYS = 63 * 64;

  /** The default request limit of 1.5 MiB, less what the member adds. */
  static final long MAX_BYTES = (3 << 19) - (16 << 10);

  /** The tags, lengths and numbers of one key's guard and write. */
  private static final int FRAMING_BYTES = 56;

  private Batch() {}

  /** At least what the step adds to a request. */
  static long bytes(Step step) {
    return 2L * step.key().size() + step.wanted().kv().getValue().size() + FRAMING_BYTES;
  }

  static TxnRequest request(List<Step> steps) {
    if (steps.size() == 1) {
      return guarded(steps.getFirst());
    }
    int groupSize = (int) Math.ceil(Math.sqrt(steps.size()));
    var request = TxnRequest.newBuilder();
    for (int from = 0; from < steps.size(); from += groupSize) {
      var group = TxnRequest.newBuilder();
      for (Step step : steps.subList(from, Math.min(from + groupSize, steps.size()))) {
        group.addSuccess(RequestOp.newBuilder().setRequestTxn(guarded(step)));
      }
      request.addSuccess(RequestOp.newBuilder().setRequestTxn(group));
    }
    return request.build();
  }

  /** For each of the request's steps, whether its guard held. */
  static List<Boolean> written(TxnResponse response, int steps) {
    if (steps == 1) {
      return List.of(response.getSucceeded());
    }
    return response.getResponsesList().stream()
        .flatMap(group -> group.getResponseTxn().getResponsesList().stream())
        .map(key -> key.getResponseTxn().getSucceeded())
        .toList();
  }

  static PutRequest put(Step step) {
    return PutRequest.newBuilder()
        .setKey(step.key())
        .setValue(step.wanted().kv().getValue())
        .setLease(step.lease())
        .build();
  }

  private static TxnRequest guarded(Step step) {
    var write = RequestOp.newBuilder();
    if (step.wanted().exists()) {
      write.setRequestPut(put(step));
    } else {
      write.setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(step.key()));
    }
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(step.key())
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.EQUAL)
                .setModRevision(step.guard()))
        .addSuccess(write)
        .build();
  }
}
