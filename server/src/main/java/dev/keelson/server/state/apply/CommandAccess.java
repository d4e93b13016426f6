package dev.keelson.server.state.apply;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.AlarmRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.server.state.auth.AuthState;
import dev.keelson.server.state.auth.Caller;
import dev.keelson.server.state.auth.KeyPermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * Checks a command against the caller's permissions. The result depends only on the command, the
 * users and roles, and the keys of leases, all as of the entry. Both branches of a transaction are
 * checked, whichever is taken.
 */
public final class CommandAccess {
  private final AuthState state;
  private final Caller caller;
  private final KeyPermissions keyPermissions;
  private final LongFunction<? extends Iterable<Bytes>> leaseKeys;
  private final Set<Long> checkedLeases = new HashSet<>();

  private CommandAccess(
      AuthState state, Caller caller, LongFunction<? extends Iterable<Bytes>> leaseKeys) {
    this.state = state;
    this.caller = caller;
    this.keyPermissions = state.keyPermissions(caller);
    this.leaseKeys = leaseKeys;
  }

  /** Why the command is refused; empty if it is not. */
  static Optional<EtcdError> refusal(
      Command command, AuthState state, LongFunction<? extends Iterable<Bytes>> leaseKeys) {
    if (!state.enabled()) {
      return Optional.empty();
    }
    return command.getOnStandby()
        ? state.adminRefusal(callerOf(command))
        : new CommandAccess(state, callerOf(command), leaseKeys).refusal(command);
  }

  /**
   * Why a read-only transaction, which does not go through the log, is refused; empty if it is not.
   */
  public static Optional<EtcdError> ofReadOnly(TxnRequest txn, AuthState state, Caller caller) {
    return new CommandAccess(state, caller, unused -> List.of()).ofTxn(txn);
  }

  /** The caller that a command names. */
  static Caller callerOf(Command command) {
    var caller = command.getCaller();
    return switch (caller.getKindCase()) {
      case USER -> new Caller.User(caller.getUser(), caller.getAuthRevision());
      case MEMBER -> new Caller.Member();
      case KIND_NOT_SET -> new Caller.Anonymous();
    };
  }

  private Optional<EtcdError> refusal(Command command) {
    return switch (command.getOperationCase()) {
      case PUT -> ofPut(command.getPut());
      case DELETE_RANGE -> ofDelete(command.getDeleteRange());
      case TXN -> ofTxn(command.getTxn());
      case COMPACTION, QUOTA, MIGRATION -> state.adminRefusal(caller);
      case LEASE_GRANT -> state.anonymousRefusal(caller);
      case LEASE_REVOCATION ->
          command.getLeaseRevocation().hasExpiry()
              ? Optional.empty()
              : ofRevocation(command.getLeaseRevocation().getLeaseId());
      case ALARM ->
          command.getAlarm().getAction() == AlarmRequest.AlarmAction.GET
              ? state.anonymousRefusal(caller)
              : state.adminRefusal(caller);
      // Proposed by members themselves, or checked where it is applied.
      case LEASE_CHECKPOINTS, MEMBER_ATTRIBUTES, STATE_CLAIM, AUTH -> Optional.empty();
      // refused by its handler in any case
      case MEMBER_CHANGE, OPERATION_NOT_SET -> Optional.empty();
    };
  }

  private Optional<EtcdError> ofRevocation(long lease) {
    var refusal = state.anonymousRefusal(caller);
    if (refusal.isPresent() || state.adminRefusal(caller).isEmpty()) {
      return refusal;
    }
    return keyPermissions.mayWriteAll(leaseKeys.apply(lease));
  }

  private Optional<EtcdError> ofPut(PutRequest put) {
    return keyPermissions
        .mayWrite(bytes(put.getKey()), Bytes.EMPTY)
        .or(() -> ofAttachment(put.getLease()))
        .or(() -> put.getPrevKv() ? ofRead(put.getKey(), ByteString.EMPTY) : Optional.empty());
  }

  /** Keys attached to a lease are deleted together, so attaching one needs permission for all. */
  private Optional<EtcdError> ofAttachment(long lease) {
    return lease == 0 || keyPermissions.isUnlimited() || !checkedLeases.add(lease)
        ? Optional.empty()
        : keyPermissions.mayWriteAll(leaseKeys.apply(lease));
  }

  private Optional<EtcdError> ofDelete(DeleteRangeRequest delete) {
    return keyPermissions
        .mayWrite(bytes(delete.getKey()), bytes(delete.getRangeEnd()))
        .or(
            () ->
                delete.getPrevKv()
                    ? ofRead(delete.getKey(), delete.getRangeEnd())
                    : Optional.empty());
  }

  private Optional<EtcdError> ofRange(RangeRequest range) {
    return ofRead(range.getKey(), range.getRangeEnd());
  }

  private Optional<EtcdError> ofRead(ByteString key, ByteString rangeEnd) {
    return keyPermissions.mayRead(bytes(key), bytes(rangeEnd));
  }

  private Optional<EtcdError> ofTxn(TxnRequest txn) {
    for (var compare : txn.getCompareList()) {
      var error = ofRead(compare.getKey(), compare.getRangeEnd());
      if (error.isPresent()) {
        return error;
      }
    }
    return ofOperations(txn.getSuccessList()).or(() -> ofOperations(txn.getFailureList()));
  }

  private Optional<EtcdError> ofOperations(List<RequestOp> operations) {
    for (var operation : operations) {
      var error =
          switch (operation.getRequestCase()) {
            case REQUEST_RANGE -> ofRange(operation.getRequestRange());
            case REQUEST_PUT -> ofPut(operation.getRequestPut());
            case REQUEST_DELETE_RANGE -> ofDelete(operation.getRequestDeleteRange());
            case REQUEST_TXN -> ofTxn(operation.getRequestTxn());
            case REQUEST_NOT_SET -> Optional.<EtcdError>empty();
          };
      if (error.isPresent()) {
        return error;
      }
    }
    return Optional.empty();
  }

  private static Bytes bytes(ByteString string) {
    return WireBytes.of(string);
  }
}
