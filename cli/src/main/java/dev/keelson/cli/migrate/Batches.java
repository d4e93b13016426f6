package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.migration.MigrationGrpc;
import dev.keelson.api.migration.RepeatRequest;
import dev.keelson.api.migration.RepeatResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Sends transactions to the target in their order. Keelson takes many with one call, etcd each with
 * its own. Used by one thread.
 */
final class Batches {
  private static final int MOST_TRANSACTIONS = 64;

  /** Well below what a request may have. */
  private static final int MOST_BYTES = 256 << 10;

  private final Cluster target;
  private final boolean takesMany;
  private Batch open = new Batch();

  /** What becomes of a transaction. */
  @FunctionalInterface
  interface Reply {
    /** Waits for the revision at which it was made; 0 if its comparisons did not hold. */
    long await() throws InterruptedException;
  }

  private Batches(Cluster target, boolean takesMany) {
    this.target = target;
    this.takesMany = takesMany;
  }

  static Batches to(Cluster target, Retries retries) throws InterruptedException {
    var nothing = RepeatRequest.getDefaultInstance();
    while (true) {
      try {
        var _ = Calls.await(target.change(MigrationGrpc.getRepeatMethod(), nothing));
        return new Batches(target, true);
      } catch (CallFailedException e) {
        if (!e.isPassing()) {
          return new Batches(target, false);
        }
        retries.after(e);
      }
    }
  }

  /** Sends a transaction, at the latest when its reply is awaited. */
  Reply add(TxnRequest transaction) {
    if (!takesMany) {
      var answer = target.change(KVGrpc.getTxnMethod(), transaction);
      return () -> {
        var response = Calls.await(answer);
        return response.getSucceeded() ? response.getHeader().getRevision() : 0;
      };
    }
    int bytes = transaction.getSerializedSize();
    if (open.bytes > 0 && open.bytes + bytes > MOST_BYTES) {
      var _ = open.send();
    }
    if (open.isSent()) {
      open = new Batch();
    }
    var batch = open;
    int place = batch.add(transaction, bytes);
    if (place == MOST_TRANSACTIONS - 1) {
      var _ = batch.send();
    }
    return () -> Calls.await(batch.send()).getRevisions(place);
  }

  private final class Batch {
    private final RepeatRequest.Builder request = RepeatRequest.newBuilder();
    private Optional<CompletableFuture<RepeatResponse>> answer = Optional.empty();
    private int bytes;

    int add(TxnRequest transaction, int size) {
      bytes += size;
      request.addTransactions(transaction);
      return request.getTransactionsCount() - 1;
    }

    boolean isSent() {
      return answer.isPresent();
    }

    /** Once, even if it is asked for again. */
    CompletableFuture<RepeatResponse> send() {
      var sent =
          answer.orElseGet(() -> target.change(MigrationGrpc.getRepeatMethod(), request.build()));
      answer = Optional.of(sent);
      return sent;
    }
  }
}
