package dev.keelson.server.admin;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.storage.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The keys that a command names, in both branches of a transaction. */
final class CommandKeys {
  /** The keys that it may change, apart from those of a revoked lease. */
  final List<KeyRange> written = new ArrayList<>();

  /** The keys on whose values its effect depends. */
  final List<KeyRange> valuesRead = new ArrayList<>();

  private boolean usesLeases;

  CommandKeys(Command command) {
    switch (command.getOperationCase()) {
      case PUT -> add(command.getPut());
      case DELETE_RANGE -> add(command.getDeleteRange());
      case TXN -> add(command.getTxn());
      case LEASE_GRANT, LEASE_REVOCATION, LEASE_CHECKPOINTS -> usesLeases = true;
      default -> {}
    }
  }

  /** Whether its effect depends on the record of a lease. */
  boolean usesLeases() {
    return usesLeases;
  }

  private void add(PutRequest put) {
    var key = range(put.getKey(), ByteString.EMPTY);
    written.add(key);
    if (put.getIgnoreValue()) {
      valuesRead.add(key);
    }
    usesLeases |= put.getLease() != 0;
  }

  private void add(DeleteRangeRequest delete) {
    written.add(range(delete.getKey(), delete.getRangeEnd()));
  }

  private void add(TxnRequest txn) {
    txn.getCompareList().stream()
        .filter(compare -> compare.getTarget() == Compare.CompareTarget.VALUE)
        .forEach(compare -> valuesRead.add(range(compare.getKey(), compare.getRangeEnd())));
    Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .forEach(
            operation -> {
              switch (operation.getRequestCase()) {
                case REQUEST_PUT -> add(operation.getRequestPut());
                case REQUEST_DELETE_RANGE -> add(operation.getRequestDeleteRange());
                case REQUEST_TXN -> add(operation.getRequestTxn());
                case REQUEST_RANGE, REQUEST_NOT_SET -> {}
              }
            });
  }

  private static KeyRange range(ByteString key, ByteString end) {
    return KeyRange.of(WireBytes.of(key), WireBytes.of(end));
  }
}
