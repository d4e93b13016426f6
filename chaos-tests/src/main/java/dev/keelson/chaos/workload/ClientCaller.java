package dev.keelson.chaos.workload;

import dev.keelson.chaos.history.Compare;
import dev.keelson.chaos.history.KeyVersion;
import dev.keelson.chaos.history.Outcome;
import dev.keelson.chaos.history.ReadOptions;
import dev.keelson.chaos.history.Request;
import dev.keelson.chaos.history.Response;
import dev.keelson.client.Bytes;
import dev.keelson.client.Condition;
import dev.keelson.client.DefiniteException;
import dev.keelson.client.Delete;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Kv;
import dev.keelson.client.LeaseGrant;
import dev.keelson.client.LeaseState;
import dev.keelson.client.Op;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.TxnResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Calls through Keelson's Java client. Its exceptions say whether a change may have been made, and
 * are recorded as they are: the checkers find out whether they are right.
 */
final class ClientCaller implements Caller {
  /** The client does not report the member, its term, or the revision of answers about leases. */
  private static final long UNKNOWN = 0;

  private static final long NO_LEASE = -1;

  /** An operation, and the conversion of its result. */
  private record Asked<R>(Op<R> operation, Function<R, Response.Kv> answer) {
    Response.Kv by(Kv kv) {
      return answer.apply(kv.run(operation));
    }

    Response.Kv of(TxnResult result) {
      return answer.apply(result.of(operation));
    }
  }

  private final KeelsonClient client;
  private final ClientLocks locks;

  private ClientCaller(KeelsonClient client) {
    this.client = client;
    locks = new ClientLocks(client);
  }

  static ClientCaller of(List<String> endpoints) {
    return new ClientCaller(KeelsonClient.builder().endpoints(endpoints).build());
  }

  @Override
  public Outcome call(Request request, Duration patience) {
    try {
      if (request instanceof Request.LeaseRevoke(long lease)) {
        return revoke(lease);
      }
      Optional<? extends Response> answer =
          request instanceof Request.Lock lock
              ? locks.lock(lock, patience)
              : Optional.of(answer(request, patience));
      return answer
          .<Outcome>map(response -> new Outcome.Ok(UNKNOWN, UNKNOWN, response))
          .orElse(new Outcome.Indefinite("the waiter left the queue before it acquired the lock"));
    } catch (DefiniteException e) {
      // A lock call that fails while it waits has put a key, which is deleted later.
      return request instanceof Request.Lock
          ? new Outcome.Indefinite(e.toString())
          : new Outcome.Definite(e.toString());
    } catch (KeelsonException e) {
      return new Outcome.Indefinite(e.toString());
    }
  }

  /** A success shows that the lease was alive until now. */
  private Outcome revoke(long lease) {
    try {
      return client.leases().revoke(lease)
          ? new Outcome.Ok(UNKNOWN, UNKNOWN, new Response.LeaseRevoke(UNKNOWN))
          : new Outcome.Indefinite("the lease had ended, perhaps by an earlier attempt");
    } finally {
      locks.end(lease);
    }
  }

  private Response answer(Request request, Duration patience) {
    return switch (request) {
      case Request.Kv kv -> asked(kv).by(client.kv().within(patience));
      case Request.LeaseGrant grant -> {
        LeaseGrant granted = client.leases().grant(Duration.ofSeconds(grant.ttlSeconds()));
        yield new Response.LeaseGrant(UNKNOWN, granted.id(), granted.ttl().toSeconds());
      }
      case Request.LeaseTimeToLive(long lease) ->
          client
              .leases()
              .find(lease)
              .map(ClientCaller::state)
              .orElse(new Response.LeaseTimeToLive(UNKNOWN, NO_LEASE, 0, List.of()));
      case Request.Unlock(var key) -> {
        locks.unlock(key);
        yield new Response.Unlock(UNKNOWN);
      }
      case Request.LeaseKeepAlive _,
          Request.LeaseRevoke _,
          Request.Lock _,
          Request.Compact _,
          Request.HashKv _,
          Request.Status _,
          Request.Membership _ ->
          throw new IllegalArgumentException("not supported by the Java client: " + request);
    };
  }

  private static Response.LeaseTimeToLive state(LeaseState lease) {
    return new Response.LeaseTimeToLive(
        UNKNOWN,
        lease.remaining().toSeconds(),
        lease.ttl().toSeconds(),
        lease.keys().stream().map(key -> Wire.bytes(key.toByteString())).toList());
  }

  private static Asked<?> asked(Request.Kv request) {
    return switch (request) {
      case Request.Put put -> {
        Put plain = Put.of(bytes(put.key()), bytes(put.value()));
        Put leased = put.lease() == 0 ? plain : plain.withLease(put.lease());
        yield new Asked<>(
            put.previous() ? leased.withPrevious() : leased,
            result ->
                new Response.Put(result.revision(), versions(result.previous().stream().toList())));
      }
      case Request.Delete delete -> {
        Delete plain = Delete.range(range(delete.keys()));
        yield new Asked<>(
            delete.previous() ? plain.withPrevious() : plain,
            result ->
                new Response.Delete(
                    result.revision(), result.deleted(), versions(result.previous())));
      }
      case Request.Range range ->
          new Asked<>(
              get(range),
              result ->
                  new Response.Range(
                      result.revision(),
                      versions(result.keyValues()),
                      result.count(),
                      result.more()));
      case Request.Txn txn -> txn(txn);
    };
  }

  private static Asked<TxnResult> txn(Request.Txn txn) {
    List<Asked<?>> success = asked(txn.success());
    List<Asked<?>> failure = asked(txn.failure());
    Txn wanted =
        Txn.when(txn.compares().stream().map(ClientCaller::condition).toArray(Condition[]::new))
            .then(operations(success))
            .orElse(operations(failure));
    return new Asked<>(
        wanted,
        result ->
            new Response.Txn(
                result.revision(),
                result.succeeded(),
                (result.succeeded() ? success : failure)
                    .stream().map(one -> one.of(result)).toList()));
  }

  private static List<Asked<?>> asked(List<Request.Kv> requests) {
    var asked = new ArrayList<Asked<?>>();
    requests.forEach(request -> asked.add(asked(request)));
    return asked;
  }

  private static Op<?>[] operations(List<Asked<?>> asked) {
    return asked.stream().map(Asked::operation).toArray(Op<?>[]::new);
  }

  private static Condition condition(Compare compare) {
    var on = Condition.on(bytes(compare.range().from()));
    return switch (compare.target()) {
      case VERSION -> on.versionIs(compare.number());
      case CREATE -> on.createRevisionIs(compare.number());
      case MOD -> on.modRevisionIs(compare.number());
      case VALUE -> on.valueIs(bytes(compare.value()));
      case LEASE -> on.leaseIs(compare.number());
    };
  }

  private static Get get(Request.Range range) {
    ReadOptions options = range.options();
    Get get = Get.range(range(range.keys()));
    if (options.revision() > 0) {
      get = get.atRevision(options.revision());
    }
    if (options.limit() > 0) {
      get = get.limit(options.limit());
    }
    get =
        switch (options.order()) {
          case NONE -> get;
          case ASCEND -> get.ascendingBy(order(options.sort()));
          case DESCEND -> get.descendingBy(order(options.sort()));
        };
    if (options.countOnly()) {
      get = get.countOnly();
    }
    return options.keysOnly() ? get.keysOnly() : get;
  }

  private static Get.Order order(ReadOptions.Sort sort) {
    return switch (sort) {
      case KEY -> Get.Order.KEY;
      case VERSION -> Get.Order.VERSION;
      case CREATE -> Get.Order.CREATE_REVISION;
      case MOD -> Get.Order.MOD_REVISION;
      case VALUE -> Get.Order.VALUE;
    };
  }

  private static KeyRange range(dev.keelson.chaos.history.KeyRange keys) {
    return new KeyRange(bytes(keys.from()), bytes(keys.end()));
  }

  private static List<KeyVersion> versions(List<KeyValue> found) {
    return found.stream().map(ClientCaller::version).toList();
  }

  static KeyVersion version(KeyValue kv) {
    return new KeyVersion(
        Wire.bytes(kv.key().toByteString()),
        Wire.bytes(kv.value().toByteString()),
        kv.createRevision(),
        kv.modRevision(),
        kv.version(),
        kv.lease());
  }

  private static Bytes bytes(dev.keelson.raft.Bytes bytes) {
    return Bytes.of(Wire.bytes(bytes));
  }

  @Override
  public void close() {
    client.close();
  }
}
