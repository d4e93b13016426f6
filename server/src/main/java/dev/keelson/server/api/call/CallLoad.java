package dev.keelson.server.api.call;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.v3electionpb.CampaignRequest;
import dev.keelson.api.v3lockpb.LockRequest;
import dev.keelson.machine.time.Clock;
import dev.keelson.server.maintenance.usage.LoadTables;
import dev.keelson.server.maintenance.usage.LoadTables.Call;
import dev.keelson.server.maintenance.usage.LoadTables.Kind;
import io.grpc.Status;
import java.util.List;
import java.util.Optional;

/** Enters calls into the load tables. A call that is not sampled costs a look at the clock. */
public final class CallLoad {
  private static final long SLOW_NANOS = 100_000_000;

  /** Heavy calls are rare and matter most, so they are never left to chance. */
  private static final long HEAVY_BYTES = 64 << 10;

  private static final long HEAVY_RANGE_NANOS = 10_000_000;

  private static final int LISTED_OPERATIONS = 8;
  private static final Target NO_KEY = new Target(Kind.OTHER, ByteString.EMPTY, false);
  private static final Target PUSH = new Target(Kind.PUSH, ByteString.EMPTY, false);

  private final LoadTables tables;
  private final Clock clock;

  private record Target(Kind kind, ByteString key, boolean range) {}

  public CallLoad(LoadTables tables, Clock clock) {
    this.tables = tables;
    this.clock = clock;
  }

  /**
   * A unary call has ended.
   *
   * @param request anything if it was never parsed
   */
  void ended(
      CallContext call,
      String method,
      Object request,
      Status.Code code,
      long begunNanos,
      long receivedBytes,
      long sentBytes) {
    long now = clock.nanoTime();
    // These wait for another client, which is no load.
    boolean queues = request instanceof LockRequest || request instanceof CampaignRequest;
    long nanos = queues ? 0 : now - begunNanos;
    boolean heavy =
        receivedBytes + sentBytes >= HEAVY_BYTES
            || (nanos >= HEAVY_RANGE_NANOS
                && request instanceof RangeRequest range
                && !range.getRangeEnd().isEmpty());
    int times = heavy ? 1 : tables.sample(now);
    boolean slow = nanos >= SLOW_NANOS && tables.wantsSlowCall(now);
    if (times == 0 && !slow) {
      return;
    }
    var target = targetOf(request);
    var ended =
        new Call(
            call.client(),
            target.kind,
            target.key,
            target.range,
            isRefusal(code),
            receivedBytes,
            sentBytes,
            nanos);
    if (times > 0) {
      tables.record(now, ended, times);
      if (request instanceof TxnRequest txn) {
        recordFurtherKeys(txn, ended, now, times);
      }
    }
    if (slow) {
      tables.recordSlow(now, ended, method, code.name());
    }
  }

  /** A key that every transaction rewrites, such as a counter, is rarely its first write. */
  private void recordFurtherKeys(TxnRequest txn, Call first, long now, int times) {
    for (int i = 0; i < Math.min(txn.getSuccessCount(), LISTED_OPERATIONS); i++) {
      var target = targetOf(txn.getSuccess(i));
      if (target.kind == Kind.WRITE && !target.range && !target.key.equals(first.key())) {
        tables.recordKey(
            now,
            new Call(
                first.client(),
                Kind.WRITE,
                target.key,
                false,
                first.refused(),
                0,
                0,
                first.nanos()),
            times);
      }
    }
  }

  /** A request has arrived on a stream. */
  void received(StreamSink<?> stream, Object request, int bytes) {
    onStream(stream, request instanceof RangeRequest ? targetOf(request) : NO_KEY, bytes, 0);
  }

  /** A response is sent on a stream. */
  void sent(StreamSink<?> stream, Object response) {
    onStream(stream, PUSH, 0, EncodedAnswer.sizeOf(response));
  }

  private void onStream(StreamSink<?> stream, Target target, long received, long sent) {
    long now = clock.nanoTime();
    int times = received + sent >= HEAVY_BYTES ? 1 : tables.sample(now);
    if (times > 0) {
      var call =
          new Call(
              stream.client(), target.kind, target.key, target.range, false, received, sent, 0);
      tables.record(now, call, times);
    }
  }

  private static boolean isRefusal(Status.Code code) {
    return code == Status.Code.RESOURCE_EXHAUSTED
        || code == Status.Code.PERMISSION_DENIED
        || code == Status.Code.UNAUTHENTICATED;
  }

  private static Target targetOf(Object request) {
    return switch (request) {
      case RangeRequest range ->
          new Target(Kind.READ, range.getKey(), !range.getRangeEnd().isEmpty());
      case PutRequest put -> new Target(Kind.WRITE, put.getKey(), false);
      case DeleteRangeRequest delete ->
          new Target(Kind.WRITE, delete.getKey(), !delete.getRangeEnd().isEmpty());
      case TxnRequest txn -> targetOf(txn);
      default -> NO_KEY;
    };
  }

  /** The first write of either branch, else the first read, else the first comparison. */
  private static Target targetOf(TxnRequest txn) {
    Optional<Target> read = Optional.empty();
    for (var branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
      for (var operation : branch) {
        var target = targetOf(operation);
        if (target.kind == Kind.WRITE) {
          return target;
        }
        read = read.isPresent() ? read : Optional.of(target);
      }
    }
    var compared = txn.getCompareCount() == 0 ? ByteString.EMPTY : txn.getCompare(0).getKey();
    return read.orElse(new Target(Kind.READ, compared, false));
  }

  private static Target targetOf(RequestOp operation) {
    Object request =
        switch (operation.getRequestCase()) {
          case REQUEST_RANGE -> operation.getRequestRange();
          case REQUEST_PUT -> operation.getRequestPut();
          case REQUEST_DELETE_RANGE -> operation.getRequestDeleteRange();
          case REQUEST_TXN -> operation.getRequestTxn();
          case REQUEST_NOT_SET -> operation;
        };
    return targetOf(request);
  }
}
