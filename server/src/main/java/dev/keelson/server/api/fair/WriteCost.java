package dev.keelson.server.api.fair;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import java.util.List;

/** Estimates the work of replicating and applying a command, in bytes of a large value. */
final class WriteCost {
  static final long COMMAND = 4 << 10;
  private static final long OPERATION = 2 << 10;

  /** A guess, because the number of keys is known only in apply. */
  private static final long RANGE = 64 << 10;

  private WriteCost() {}

  static long of(Command command) {
    long cost = COMMAND + command.getSerializedSize();
    if (command.hasTxn()) {
      return cost + of(command.getTxn());
    }
    return command.hasDeleteRange() ? cost + of(command.getDeleteRange().getRangeEnd()) : cost;
  }

  private static long of(TxnRequest txn) {
    long cost = Math.max(of(txn.getSuccessList()), of(txn.getFailureList()));
    for (int i = 0; i < txn.getCompareCount(); i++) {
      cost += of(txn.getCompare(i).getRangeEnd());
    }
    return cost;
  }

  private static long of(List<RequestOp> operations) {
    long cost = 0;
    for (int i = 0; i < operations.size(); i++) {
      var operation = operations.get(i);
      cost +=
          switch (operation.getRequestCase()) {
            case REQUEST_RANGE -> of(operation.getRequestRange().getRangeEnd());
            case REQUEST_DELETE_RANGE -> of(operation.getRequestDeleteRange().getRangeEnd());
            case REQUEST_TXN -> of(operation.getRequestTxn());
            case REQUEST_PUT, REQUEST_NOT_SET -> OPERATION;
          };
    }
    return cost;
  }

  private static long of(ByteString rangeEnd) {
    return rangeEnd.isEmpty() ? OPERATION / 4 : RANGE;
  }
}
