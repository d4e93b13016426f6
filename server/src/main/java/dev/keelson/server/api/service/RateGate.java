package dev.keelson.server.api.service;

import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.PutRequest;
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
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Delays or rejects the KV requests that exceed a rate quota. Nothing else is limited. */
record RateGate(RateLimits rates, Admission admission) {
  /** Continues with a command, perhaps later. Only puts count, so that deletes always pass. */
  void write(
      Command command, AuthSession session, CallContext call, Answer<?> answer, Runnable then) {
    if (!rates.hasAny(Rate.WRITE)) {
      then.run();
      return;
    }
    var keys = new ArrayList<Bytes>(1);
    if (command.hasPut()) {
      addIfWritable(command.getPut(), session, keys);
    } else {
      forEachOperation(
          command.getTxn(),
          operation -> {
            if (operation.hasRequestPut()) {
              addIfWritable(operation.getRequestPut(), session, keys);
            }
          });
    }
    pass(rates.limitsOf(Rate.WRITE, keys), call.client(), call::delay, answer::fail, then);
  }

  /** Permissions are checked in apply. A caller without them must not use up a prefix's rate. */
  private static void addIfWritable(PutRequest put, AuthSession session, List<Bytes> keys) {
    var key = WireBytes.of(put.getKey());
    if (session.keyPermissions().mayWrite(key, Bytes.EMPTY).isEmpty()) {
      keys.add(key);
    }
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
    var keys = new ArrayList<Bytes>(1);
    if (request instanceof TxnRequest txn) {
      forEachOperation(txn, read -> keys.add(WireBytes.of(read.getRequestRange().getKey())));
    } else {
      keys.add(WireBytes.of(((RangeRequest) request).getKey()));
    }
    return rates.limitsOf(Rate.READ, keys);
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

  /** Visits the operations of both branches, including nested ones. */
  private static void forEachOperation(TxnRequest txn, Consumer<RequestOp> visitor) {
    for (var branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
      for (var operation : branch) {
        if (operation.hasRequestTxn()) {
          forEachOperation(operation.getRequestTxn(), visitor);
        } else {
          visitor.accept(operation);
        }
      }
    }
  }
}
