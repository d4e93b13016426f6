package dev.keelson.server.api.service;

import static dev.keelson.server.api.call.ApiMethod.unary;
import static dev.keelson.server.api.call.Right.ADMIN;
import static dev.keelson.server.api.call.Right.COMMAND;

import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.migration.MigrationGrpc;
import dev.keelson.api.migration.RepeatRequest;
import dev.keelson.api.migration.RepeatResponse;
import dev.keelson.api.migration.WriteRequest;
import dev.keelson.api.migration.WriteResponse;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallContext;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Function;
import java.util.stream.IntStream;

/** The writes of keelson.migration.Migration. One call carries many small transactions. */
final class MigrationService {
  private static final int MOST_TRANSACTIONS = 256;

  private final KvService kv;

  private final KvService standbyKv;
  private final LeaseService standbyLeases;

  MigrationService(KvService kv, KvService standbyKv, LeaseService standbyLeases) {
    this.kv = kv;
    this.standbyKv = standbyKv;
    this.standbyLeases = standbyLeases;
  }

  List<ApiMethod<?, ?>> methods() {
    return List.of(
        unary(MigrationGrpc.getRepeatMethod(), this::repeat).needs(COMMAND),
        unary(MigrationGrpc.getWriteMethod(), this::write).needs(ADMIN));
  }

  private void write(WriteRequest request, CallContext call, Answer<WriteResponse> answer) {
    var response = WriteResponse.newBuilder();
    switch (request.getRequestCase()) {
      case PUT -> standbyKv.put(request.getPut(), call, wrapping(answer, response::setPut));
      case DELETE_RANGE ->
          standbyKv.deleteRange(
              request.getDeleteRange(), call, wrapping(answer, response::setDeleteRange));
      case TXN -> standbyKv.txn(request.getTxn(), call, wrapping(answer, response::setTxn));
      case LEASE_GRANT ->
          standbyLeases.grant(
              request.getLeaseGrant(), call, wrapping(answer, response::setLeaseGrant));
      case LEASE_REVOKE ->
          standbyLeases.revoke(
              request.getLeaseRevoke(), call, wrapping(answer, response::setLeaseRevoke));
      case COMPACTION ->
          standbyKv.compact(
              request.getCompaction(), call, wrapping(answer, response::setCompaction));
      case REQUEST_NOT_SET ->
          answer.fail(StatusCode.INVALID_ARGUMENT, "the migration request has no write");
    }
  }

  private static <R> Answer<R> wrapping(
      Answer<WriteResponse> answer, Function<R, WriteResponse.Builder> wrap) {
    return new Answer<>() {
      @Override
      public void success(R response) {
        answer.success(wrap.apply(response).build());
      }

      @Override
      public void fail(StatusCode code, String message) {
        answer.fail(code, message);
      }
    };
  }

  void repeat(RepeatRequest request, CallContext call, Answer<RepeatResponse> answer) {
    var transactions = request.getTransactionsList();
    if (transactions.isEmpty()) {
      answer.success(RepeatResponse.getDefaultInstance());
    } else if (transactions.size() > MOST_TRANSACTIONS) {
      answer.fail(
          StatusCode.INVALID_ARGUMENT, "the migration request has more than 256 transactions");
    } else {
      var target = request.getOnStandby() ? standbyKv : kv;
      var results = new Results(transactions.size(), answer);
      for (int i = 0; i < transactions.size(); i++) {
        target.txn(transactions.get(i), call, results.of(i));
      }
    }
  }

  /** Gathers what the transactions come to. Thread-safe. */
  private static final class Results {
    private final Answer<RepeatResponse> answer;
    private final AtomicLongArray revisions;
    private final AtomicInteger missing;

    Results(int count, Answer<RepeatResponse> answer) {
      this.answer = answer;
      this.revisions = new AtomicLongArray(count);
      this.missing = new AtomicInteger(count);
    }

    Answer<TxnResponse> of(int transaction) {
      return new Answer<>() {
        @Override
        public void success(TxnResponse response) {
          revisions.set(
              transaction, response.getSucceeded() ? response.getHeader().getRevision() : 0);
          if (missing.decrementAndGet() == 0) {
            answer.success(response());
          }
        }

        @Override
        public void fail(StatusCode code, String message) {
          answer.fail(code, message);
        }
      };
    }

    private RepeatResponse response() {
      var response = RepeatResponse.newBuilder();
      IntStream.range(0, revisions.length())
          .mapToLong(revisions::get)
          .forEach(response::addRevisions);
      return response.build();
    }
  }
}
