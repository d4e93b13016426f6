package dev.keelson.server.api.audit;

import com.google.protobuf.Message;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One comparison, read or write of a transaction, at any depth. */
record Operation(String kind, Message request) {
  /** The operations of both branches. */
  static Stream<Operation> all(TxnRequest txn) {
    return executed(txn, null);
  }

  /** The operations of the branches that ran; without a response, of both branches. */
  static Stream<Operation> executed(TxnRequest txn, @Nullable TxnResponse response) {
    var found = new ArrayList<Operation>();
    collect(txn, response, found);
    return found.stream();
  }

  boolean writes() {
    return kind.equals("put") || kind.equals("delete");
  }

  private static void collect(
      TxnRequest txn, @Nullable TxnResponse response, List<Operation> found) {
    txn.getCompareList().forEach(compare -> found.add(new Operation("compare", compare)));
    if (response == null || response.getSucceeded()) {
      collect(txn.getSuccessList(), response, found);
    }
    if (response == null || !response.getSucceeded()) {
      collect(txn.getFailureList(), response, found);
    }
  }

  private static void collect(
      List<RequestOp> branch, @Nullable TxnResponse response, List<Operation> found) {
    for (int i = 0; i < branch.size(); i++) {
      var op = branch.get(i);
      switch (op.getRequestCase()) {
        case REQUEST_RANGE -> found.add(new Operation("range", op.getRequestRange()));
        case REQUEST_PUT -> found.add(new Operation("put", op.getRequestPut()));
        case REQUEST_DELETE_RANGE -> found.add(new Operation("delete", op.getRequestDeleteRange()));
        case REQUEST_TXN ->
            collect(
                op.getRequestTxn(),
                response == null || i >= response.getResponsesCount()
                    ? null
                    : response.getResponses(i).getResponseTxn(),
                found);
        case REQUEST_NOT_SET -> {}
      }
    }
  }
}
