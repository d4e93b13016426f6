package dev.keelson.server.state.apply;

import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.ResponseOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.server.state.quota.QuotaRegister;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.RangeQuery;
import dev.keelson.storage.mvcc.ReadMemory;
import dev.keelson.storage.mvcc.ReadView;
import dev.keelson.storage.mvcc.WriteTxn;
import java.util.List;
import java.util.Optional;

/**
 * Runs a transaction: evaluates the compares, then executes one branch. The request was validated
 * before the proposal.
 */
public final class TxnEvaluator {
  private TxnEvaluator() {}

  /**
   * Runs a read-only transaction on one snapshot (T21), which bounds what it may return.
   *
   * @return {@link ApplyResult.TxnDone} or {@link ApplyResult.Refused}
   */
  public static ApplyResult evaluateReadOnly(ReadView view, TxnRequest request) {
    var state = KvReader.of(view);
    var compares = new CompareEvaluator(state);
    var path = TxnPath.choose(request, compares);
    Optional<EtcdError> error =
        compares
            .refusal()
            .or(() -> new TxnPathChecks(state, LeaseDirectory.NONE, true).firstError(path));
    if (error.isPresent()) {
      return new ApplyResult.Refused(error.get());
    }
    var response = TxnResponse.newBuilder().setSucceeded(path.succeeded());
    for (var operation : path.operations()) {
      response.addResponses(
          ResponseOp.newBuilder()
              .setResponseRange(
                  range(
                      state, operation.getRequestRange(), view.revision(), ReadMemory.UNBOUNDED)));
    }
    return new ApplyResult.TxnDone(view.revision(), response.build());
  }

  /**
   * Runs a transaction and commits it.
   *
   * @param unlimited see {@link TxnPathChecks}
   * @param answered whether a client of this member waits for the response: ranges and previous
   *     values are read only then
   * @param answers bounds the response; the transaction is executed even if its response does not
   *     fit
   */
  static ApplyResult evaluate(
      WriteTxn txn,
      TxnRequest request,
      LeaseDirectory leases,
      QuotaRegister quotas,
      boolean unlimited,
      boolean answered,
      PendingAnswers answers) {
    var state = KvReader.of(txn);
    var compares = new CompareEvaluator(state);
    var path = TxnPath.choose(request, compares);
    Optional<EtcdError> error =
        compares.refusal().or(() -> new TxnPathChecks(state, leases, unlimited).firstError(path));
    if (error.isPresent()) {
      txn.commit();
      return new ApplyResult.Refused(error.get());
    }
    var overQuota = quotas.check(txn, path::flattened);
    if (overQuota.isPresent()) {
      txn.commit();
      return QuotaCommands.rejection(overQuota.get());
    }
    var response = new Execution(txn, state, answered, answers).run(path);
    return new ApplyResult.TxnDone(txn.commit(), response.build());
  }

  /** Executes a put that has passed its checks (U1, U3). */
  static void put(WriteTxn txn, PutRequest request, Optional<KeyValue> before) {
    var value =
        request.getIgnoreValue()
            ? before.map(KeyValue::value).orElse(Bytes.EMPTY)
            : WireBytes.of(request.getValue());
    long lease =
        request.getIgnoreLease() ? before.map(KeyValue::lease).orElse(0L) : request.getLease();
    txn.put(WireBytes.of(request.getKey()), value, lease);
  }

  /** The keys that a delete is about to remove; empty if they do not fit into the answer. */
  static List<KeyValue> previous(WriteTxn txn, KeyRange range, PendingAnswers answers) {
    var query = RangeQuery.all(range);
    return answers.read(() -> KvReader.found(txn.range(query, answers)).kvs()).orElse(List.of());
  }

  private static RangeResponse range(
      KvReader state, RangeRequest request, long headerRevision, ReadMemory memory) {
    var query = WireKeyValues.queryOf(request);
    // T20: the only negative revision that passes the checks means the latest.
    var outcome = state.range(query.revision() < 0 ? query.withRevision(0) : query, memory);
    return WireKeyValues.responseOf(KvReader.found(outcome))
        .setHeader(revisionHeader(headerRevision))
        .build();
  }

  private static ResponseHeader revisionHeader(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  /** Executes the operations of one transaction in order, depth first (T8, T9). */
  private record Execution(WriteTxn txn, KvReader state, boolean answered, PendingAnswers answers) {

    TxnResponse.Builder run(TxnPath path) {
      var response = TxnResponse.newBuilder().setSucceeded(path.succeeded());
      int nested = 0;
      for (var operation : path.operations()) {
        var child = operation.hasRequestTxn() ? path.nested().get(nested++) : path;
        execute(operation, child).ifPresent(response::addResponses);
      }
      return response;
    }

    private Optional<ResponseOp> execute(RequestOp operation, TxnPath child) {
      return switch (operation.getRequestCase()) {
        case REQUEST_RANGE ->
            answered ? answers.read(() -> range(operation.getRequestRange())) : Optional.empty();
        case REQUEST_PUT -> Optional.of(put(operation.getRequestPut()));
        case REQUEST_DELETE_RANGE -> Optional.of(delete(operation.getRequestDeleteRange()));
        case REQUEST_TXN ->
            Optional.of(
                ResponseOp.newBuilder()
                    .setResponseTxn(run(child).setHeader(ResponseHeader.getDefaultInstance()))
                    .build());
        case REQUEST_NOT_SET ->
            throw new IllegalStateException(
                "a transaction operation without a type passed validation");
      };
    }

    private ResponseOp range(RangeRequest request) {
      var response = TxnEvaluator.range(state, request, currentRevision(), answers);
      answers.looked(response.getCount());
      return ResponseOp.newBuilder().setResponseRange(response).build();
    }

    private ResponseOp put(PutRequest request) {
      boolean needsBefore =
          (answered && request.getPrevKv()) || request.getIgnoreValue() || request.getIgnoreLease();
      var before =
          needsBefore ? txn.get(WireBytes.of(request.getKey())) : Optional.<KeyValue>empty();
      TxnEvaluator.put(txn, request, before);
      var response = PutResponse.newBuilder().setHeader(revisionHeader(currentRevision()));
      if (answered && request.getPrevKv()) {
        before
            .flatMap(kv -> answers.read(() -> answers.keep(kv)))
            .map(WireKeyValues::of)
            .ifPresent(response::setPrevKv);
      }
      return ResponseOp.newBuilder().setResponsePut(response).build();
    }

    private ResponseOp delete(DeleteRangeRequest request) {
      var range = KeyRange.of(WireBytes.of(request.getKey()), WireBytes.of(request.getRangeEnd()));
      List<KeyValue> previous =
          answered && request.getPrevKv() ? TxnEvaluator.previous(txn, range, answers) : List.of();
      int deleted = txn.deleteRange(range);
      return ResponseOp.newBuilder()
          .setResponseDeleteRange(
              WireKeyValues.responseOf(deleted, previous)
                  .setHeader(revisionHeader(currentRevision())))
          .build();
    }

    /**
     * The revision for the header of an operation: the store's until the first change, the next one
     * from then on.
     */
    private long currentRevision() {
      return txn.changed() ? txn.baseRevision() + 1 : txn.baseRevision();
    }
  }
}
