package dev.keelson.server.api.service;

import static dev.keelson.server.api.call.ApiMethod.unary;
import static dev.keelson.server.api.call.Right.COMMAND;

import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.migration.MigrationGrpc;
import dev.keelson.api.migration.RepeatRequest;
import dev.keelson.api.migration.RepeatResponse;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallContext;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/** keelson.migration.Migration: many small transactions with one call, which costs most of each. */
final class MigrationService {
  private static final int MOST_TRANSACTIONS = 256;

  private final KvService kv;

  MigrationService(KvService kv) {
    this.kv = kv;
  }

  List<ApiMethod<?, ?>> methods() {
    return List.of(unary(MigrationGrpc.getRepeatMethod(), this::repeat).needs(COMMAND));
  }

  void repeat(RepeatRequest request, CallContext call, Answer<RepeatResponse> answer) {
    var transactions = request.getTransactionsList();
    if (transactions.isEmpty()) {
      answer.success(RepeatResponse.getDefaultInstance());
    } else if (transactions.size() > MOST_TRANSACTIONS) {
      answer.fail(
          StatusCode.INVALID_ARGUMENT, "the migration request has more than 256 transactions");
    } else {
      var results = new Results(transactions.size(), answer);
      for (int i = 0; i < transactions.size(); i++) {
        kv.txn(transactions.get(i), call, results.of(i));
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
