package dev.keelson.server.api.service;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.server.api.call.Access;
import dev.keelson.server.api.call.Admission;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.StreamSink;
import dev.keelson.server.api.fair.RateLimits;
import dev.keelson.server.api.fair.RateLimits.Limit;
import dev.keelson.server.api.fair.RateMeasures.Rate;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.server.state.auth.Client;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Delays or rejects the KV requests that exceed a rate quota. Nothing else is limited. */
record RateGate(RateLimits rates, Admission admission) {
  /** Continues with a command, perhaps later. Only puts count, so that deletes always pass. */
  void write(
      Command command, AuthSession session, CallContext call, Answer<?> answer, Runnable then) {
    if (!rates.hasAny(Rate.WRITE)) {
      then.run();
      return;
    }
    // Permissions are checked in apply. A caller without them must not use up a prefix's rate.
    var permissions = session.keyPermissions();
    var keys =
        putKeys(command)
            .map(WireBytes::of)
            .filter(key -> permissions.mayWrite(key, Bytes.EMPTY).isEmpty())
            .toList();
    pass(rates.limitsOf(Rate.WRITE, keys), call.client(), call::delay, answer::fail, then);
  }

  /** Continues with a range or a read-only transaction that its caller may read. */
  void read(Object request, CallContext call, Answer<?> answer, Runnable then) {
    var limits = readLimits(request);
    if (limits.isEmpty()) {
      then.run();
    } else {
      call.chargeReadsTo(bytes -> rates.chargeRead(limits, bytes));
      pass(limits, call.client(), call::delay, answer::fail, then);
    }
  }

  /** The same for the start of a RangeStream. */
  void read(RangeRequest request, StreamSink<?> sink, Runnable then) {
    var limits = readLimits(request);
    if (!limits.isEmpty()) {
      sink.chargeReadsTo(bytes -> rates.chargeRead(limits, bytes));
    }
    pass(limits, sink.client(), sink::executeAfter, sink::fail, then);
  }

  private List<Limit> readLimits(Object request) {
    if (!rates.hasAny(Rate.READ)) {
      return List.of();
    }
    var ranges =
        request instanceof TxnRequest txn
            ? operations(txn).map(RequestOp::getRequestRange)
            : Stream.of((RangeRequest) request);
    return rates.limitsOf(Rate.READ, ranges.map(range -> WireBytes.of(range.getKey())).toList());
  }

  /**
   * A rejected call waits too, so that its client does not retry in a tight loop. Nothing waits
   * while memory for requests is short, because other prefixes need it.
   */
  private void pass(
      List<Limit> limits,
      Client client,
      Access.Waiting waiting,
      Consumer<EtcdError> rejected,
      Runnable then) {
    if (limits.isEmpty()) {
      then.run();
      return;
    }
    long maxWait = admission.isHalfFull() ? 0 : RateLimits.MAX_WAIT_NANOS;
    var wait = rates.admit(limits, maxWait, client);
    Runnable next =
        wait.isPresent() ? then : () -> rejected.accept(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    long millis = Math.ceilDiv(wait.orElse(maxWait), 1_000_000);
    if (millis == 0) {
      next.run();
    } else {
      waiting.resumeAfter(millis, next);
    }
  }

  private static Stream<ByteString> putKeys(Command command) {
    if (command.hasPut()) {
      return Stream.of(command.getPut().getKey());
    }
    return operations(command.getTxn())
        .filter(RequestOp::hasRequestPut)
        .map(operation -> operation.getRequestPut().getKey());
  }

  /** The operations of both branches, including nested ones. */
  private static Stream<RequestOp> operations(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .flatMap(op -> op.hasRequestTxn() ? operations(op.getRequestTxn()) : Stream.of(op));
  }
}
