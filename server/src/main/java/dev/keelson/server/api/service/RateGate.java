package dev.keelson.server.api.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.keys.KeyText;
import dev.keelson.api.net.ClientSelectors;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.raft.Bytes;
import dev.keelson.server.api.call.Access;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.CallScope;
import dev.keelson.server.api.call.Credentials;
import dev.keelson.server.api.call.MemoryBudget;
import dev.keelson.server.api.call.StreamSink;
import dev.keelson.server.api.fair.RateLimits;
import dev.keelson.server.api.fair.RateLimits.Limit;
import dev.keelson.server.api.fair.RateMeasures.Rate;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.server.state.auth.Client;
import dev.keelson.server.state.journal.CommandWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Delays or rejects the requests that exceed a rate quota or come from a blocked client. Lease
 * renewals, logins and administration never pass through here, so no rule can prevent its removal.
 */
record RateGate(RateLimits rates, MemoryBudget memoryBudget) {
  /** Continues with a command, perhaps later. For a prefix only puts count, so deletes pass. */
  void write(
      Command command, AuthSession session, CallContext call, Answer<?> answer, Runnable then) {
    if (!rates.hasAny(Rate.WRITE) || !isOfApplication(command)) {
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
    var limits = limitsOf(Rate.WRITE, keys, call.client(), call.credentials());
    pass(limits, call.client(), call::resumeAfter, answer::fail, then);
  }

  /** The member's own commands take back the writes of a call that has failed. */
  private static boolean isOfApplication(Command command) {
    return (CommandWriter.canWrite(command) || command.hasLeaseGrant() || command.hasCompaction())
        && !command.getCaller().getMember();
  }

  private List<Limit> limitsOf(
      Rate rate, List<Bytes> keys, Client client, Credentials credentials) {
    var ofPrefixes = rates.limitsOf(rate, keys);
    if (!rates.limitsClients()) {
      return ofPrefixes;
    }
    var limits = new ArrayList<>(rates.limitsOf(rate, client, credentials.certificateName()));
    limits.addAll(ofPrefixes);
    return limits;
  }

  /**
   * Passes the responses of a watch or an observed election, until its client is blocked. None may
   * follow one that was dropped, even if the rule ends before the stream is closed.
   */
  <T> Consumer<T> untilBlocked(StreamSink<?> sink, Consumer<T> send) {
    var blocked = new AtomicBoolean();
    return response -> {
      if (!blocked.get() && rates.limitsClients()) {
        var blocks =
            rates.limitsOf(Rate.READ, sink.client(), sink.credentials().certificateName()).stream()
                .filter(limit -> limit.perSecond() == 0)
                .toList();
        var rule = rates.admit(blocks, 0, sink.client()).clientRule();
        if (rule.isPresent()) {
          blocked.set(true);
          sink.resumeAfter(
              Duration.ofNanos(RateLimits.MAX_WAIT_NANOS).toMillis(),
              () -> reject(rule, sink::fail));
        }
      }
      if (!blocked.get()) {
        send.accept(response);
      }
    };
  }

  /** Permissions are checked in apply. A caller without them must not use up a prefix's rate. */
  private static void addIfWritable(PutRequest put, AuthSession session, List<Bytes> keys) {
    var key = WireBytes.of(put.getKey());
    if (session.keyPermissions().mayWrite(key, Bytes.EMPTY).isEmpty()) {
      keys.add(key);
    }
  }

  /** Continues with a range or a read-only transaction that its caller may read. */
  void read(
      Object request, CallScope call, BiConsumer<StatusCode, String> rejected, Runnable then) {
    var limits = readLimits(request, call);
    if (limits.isEmpty()) {
      then.run();
    } else {
      call.reportReadsTo(bytes -> rates.chargeRead(limits, bytes));
      pass(limits, call.client(), call::resumeAfter, rejected, then);
    }
  }

  private List<Limit> readLimits(Object request, CallScope call) {
    if (!rates.hasAny(Rate.READ)) {
      return List.of();
    }
    var keys = new ArrayList<Bytes>(1);
    if (request instanceof TxnRequest txn) {
      forEachOperation(txn, read -> keys.add(WireBytes.of(read.getRequestRange().getKey())));
    } else {
      keys.add(WireBytes.of(((RangeRequest) request).getKey()));
    }
    return limitsOf(Rate.READ, keys, call.client(), call.credentials());
  }

  /**
   * A rejected call waits too, so that its client does not retry in a tight loop. Nothing waits
   * while memory for requests is short, because other prefixes need it.
   */
  private void pass(
      List<Limit> limits,
      Client client,
      Access.Waiting waiting,
      BiConsumer<StatusCode, String> rejected,
      Runnable then) {
    if (limits.isEmpty()) {
      then.run();
      return;
    }
    long maxWait = memoryBudget.isHalfFull() ? 0 : RateLimits.MAX_WAIT_NANOS;
    var decision = rates.admit(limits, maxWait, client);
    var wait = decision.waitNanos();
    Runnable next = wait.isPresent() ? then : () -> reject(decision.clientRule(), rejected);
    long millis = Math.ceilDiv(wait.orElse(maxWait), 1_000_000);
    if (millis == 0) {
      next.run();
    } else {
      waiting.resumeAfter(millis, next);
    }
  }

  private static void reject(Optional<QuotaRule> clientRule, BiConsumer<StatusCode, String> fail) {
    var overload = EtcdError.REQUEST_TOO_MANY_REQUESTS;
    if (clientRule.isEmpty()) {
      fail.accept(overload.code(), overload.message());
      return;
    }
    var rule = clientRule.get();
    String name =
        "the quota of client \"%s\""
            .formatted(KeyText.of(ClientSelectors.text(rule.getClient()).getBytes(UTF_8)));
    String until =
        rule.getExpiresMillis() == 0
            ? ""
            : " until " + Instant.ofEpochMilli(rule.getExpiresMillis());
    if (rule.getBlocked()) {
      fail.accept(StatusCode.PERMISSION_DENIED, "etcdserver: blocked by " + name + until);
      return;
    }
    var allowed = new StringJoiner(" and ");
    if (rule.getWritesPerSecond() > 0) {
      allowed.add(rule.getWritesPerSecond() + " writes/s");
    }
    if (rule.getReadBytesPerSecond() > 0) {
      allowed.add(rule.getReadBytesPerSecond() + " B/s of reads");
    }
    fail.accept(overload.code(), overload.message() + ": " + name + " allows " + allowed + until);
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
