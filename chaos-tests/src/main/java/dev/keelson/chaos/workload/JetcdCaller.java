package dev.keelson.chaos.workload;

import dev.keelson.chaos.history.Compare;
import dev.keelson.chaos.history.KeyVersion;
import dev.keelson.chaos.history.Outcome;
import dev.keelson.chaos.history.ReadOptions;
import dev.keelson.chaos.history.Request;
import dev.keelson.chaos.history.Response;
import dev.keelson.raft.Bytes;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.kv.DeleteResponse;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.PutResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.lease.LeaseTimeToLiveResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Calls through jetcd, etcd's client for Java. It repeats some calls without reporting it, so that
 * none of its failures proves that nothing has changed.
 */
final class JetcdCaller implements Caller {
  /**
   * Its answers come from different members, so terms could seem to fall: they are not recorded.
   */
  private static final long UNKNOWN = 0;

  private final Client client;

  private JetcdCaller(Client client) {
    this.client = client;
  }

  static JetcdCaller of(List<String> endpoints) {
    return new JetcdCaller(connect(endpoints));
  }

  static Client connect(List<String> endpoints) {
    String[] urls = endpoints.stream().map(one -> "http://" + one).toArray(String[]::new);
    return Client.builder().endpoints(urls).build();
  }

  @Override
  public Outcome call(Request request, Duration patience) {
    CompletableFuture<? extends Response> answer = start(request);
    try {
      return new Outcome.Ok(
          UNKNOWN, UNKNOWN, answer.get(patience.toMillis(), TimeUnit.MILLISECONDS));
    } catch (ExecutionException e) {
      return new Outcome.Indefinite(String.valueOf(e.getCause()));
    } catch (TimeoutException e) {
      answer.cancel(true);
      return new Outcome.Indefinite("no answer");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Outcome.Indefinite("interrupted");
    }
  }

  private CompletableFuture<? extends Response> start(Request request) {
    Lease leases = client.getLeaseClient();
    Lock locks = client.getLockClient();
    return switch (request) {
      case Request.Kv kv -> start(client.getKVClient(), kv);
      // Jetcd lets the cluster choose the id.
      case Request.LeaseGrant grant ->
          leases
              .grant(grant.ttlSeconds())
              .thenApply(r -> new Response.LeaseGrant(revision(r), r.getID(), r.getTTL()));
      case Request.LeaseRevoke(long lease) ->
          leases.revoke(lease).thenApply(r -> new Response.LeaseRevoke(revision(r)));
      case Request.LeaseTimeToLive(long lease) ->
          leases
              .timeToLive(lease, LeaseOption.builder().withAttachedKeys().build())
              .thenApply(
                  r ->
                      new Response.LeaseTimeToLive(
                          revision(r), r.getTTL(), r.getGrantedTTL(), keys(r)));
      case Request.Lock(Bytes name, long lease, _) ->
          locks
              .lock(bytes(name), lease)
              .thenApply(r -> new Response.Lock(revision(r), Bytes.wrap(r.getKey().getBytes())));
      case Request.Unlock(Bytes key) ->
          locks.unlock(bytes(key)).thenApply(r -> new Response.Unlock(revision(r)));
      case Request.LeaseKeepAlive _,
          Request.Compact _,
          Request.HashKv _,
          Request.Status _,
          Request.Membership _ ->
          throw new IllegalArgumentException("not supported by jetcd: " + request);
    };
  }

  private static long revision(io.etcd.jetcd.Response response) {
    return response.getHeader().getRevision();
  }

  private static List<Bytes> keys(LeaseTimeToLiveResponse response) {
    return response.getKeys().stream().map(key -> Bytes.wrap(key.getBytes())).toList();
  }

  private static CompletableFuture<? extends Response.Kv> start(KV kv, Request.Kv request) {
    return switch (request) {
      case Request.Put put ->
          kv.put(bytes(put.key()), bytes(put.value()), option(put)).thenApply(JetcdCaller::answer);
      case Request.Range range ->
          kv.get(bytes(range.keys().from()), option(range)).thenApply(JetcdCaller::answer);
      case Request.Delete delete ->
          kv.delete(bytes(delete.keys().from()), option(delete)).thenApply(JetcdCaller::answer);
      case Request.Txn txn ->
          kv.txn()
              .If(compares(txn))
              .Then(operations(txn.success()))
              .Else(operations(txn.failure()))
              .commit()
              .thenApply(response -> answer(txn, response));
    };
  }

  private static Cmp[] compares(Request.Txn txn) {
    return txn.compares().stream().map(JetcdCaller::compare).toArray(Cmp[]::new);
  }

  private static Cmp compare(Compare compare) {
    CmpTarget<?> target =
        switch (compare.target()) {
          case VERSION -> CmpTarget.version(compare.number());
          case CREATE -> CmpTarget.createRevision(compare.number());
          case MOD -> CmpTarget.modRevision(compare.number());
          case VALUE -> CmpTarget.value(bytes(compare.value()));
          case LEASE ->
              throw new IllegalArgumentException("jetcd does not support lease comparisons");
        };
    return new Cmp(bytes(compare.range().from()), Cmp.Op.EQUAL, target);
  }

  private static Op[] operations(List<Request.Kv> requests) {
    return requests.stream().map(JetcdCaller::operation).toArray(Op[]::new);
  }

  private static Op operation(Request.Kv request) {
    return switch (request) {
      case Request.Put put -> Op.put(bytes(put.key()), bytes(put.value()), option(put));
      case Request.Range range -> Op.get(bytes(range.keys().from()), option(range));
      case Request.Delete delete -> Op.delete(bytes(delete.keys().from()), option(delete));
      case Request.Txn txn ->
          Op.txn(compares(txn), operations(txn.success()), operations(txn.failure()));
    };
  }

  private static PutOption option(Request.Put put) {
    var option = PutOption.builder().withLeaseId(put.lease());
    return (put.previous() ? option.withPrevKV() : option).build();
  }

  private static DeleteOption option(Request.Delete delete) {
    var option = DeleteOption.builder().withPrevKV(delete.previous());
    return (delete.keys().isSingle() ? option : option.withRange(bytes(delete.keys().end())))
        .build();
  }

  private static GetOption option(Request.Range range) {
    ReadOptions options = range.options();
    var option =
        GetOption.builder()
            .withRevision(options.revision())
            .withLimit(options.limit())
            .withSortOrder(GetOption.SortOrder.valueOf(options.order().name()))
            .withSortField(GetOption.SortTarget.valueOf(options.sort().name()))
            .withCountOnly(options.countOnly())
            .withKeysOnly(options.keysOnly());
    return (range.keys().isSingle() ? option : option.withRange(bytes(range.keys().end()))).build();
  }

  private static Response.Put answer(PutResponse put) {
    return new Response.Put(
        put.getHeader().getRevision(),
        put.hasPrevKv() ? List.of(version(put.getPrevKv())) : List.of());
  }

  private static Response.Range answer(GetResponse get) {
    return new Response.Range(
        get.getHeader().getRevision(), versions(get.getKvs()), get.getCount(), get.isMore());
  }

  private static Response.Delete answer(DeleteResponse delete) {
    return new Response.Delete(
        delete.getHeader().getRevision(), delete.getDeleted(), versions(delete.getPrevKvs()));
  }

  /** Jetcd sorts a transaction's answers by kind, each in the order of the requests. */
  private static Response.Txn answer(Request.Txn txn, TxnResponse response) {
    var puts = response.getPutResponses().iterator();
    var gets = response.getGetResponses().iterator();
    var deletes = response.getDeleteResponses().iterator();
    var txns = response.getTxnResponses().iterator();
    var answers = new ArrayList<Response.Kv>();
    for (Request.Kv request : response.isSucceeded() ? txn.success() : txn.failure()) {
      answers.add(
          switch (request) {
            case Request.Put _ -> answer(puts.next());
            case Request.Range _ -> answer(gets.next());
            case Request.Delete _ -> answer(deletes.next());
            case Request.Txn inner -> answer(inner, txns.next());
          });
    }
    return new Response.Txn(response.getHeader().getRevision(), response.isSucceeded(), answers);
  }

  private static List<KeyVersion> versions(List<KeyValue> found) {
    return found.stream().map(JetcdCaller::version).toList();
  }

  static KeyVersion version(KeyValue kv) {
    return new KeyVersion(
        Bytes.wrap(kv.getKey().getBytes()),
        Bytes.wrap(kv.getValue().getBytes()),
        kv.getCreateRevision(),
        kv.getModRevision(),
        kv.getVersion(),
        kv.getLease());
  }

  private static ByteSequence bytes(Bytes bytes) {
    return ByteSequence.from(Wire.bytes(bytes));
  }

  @Override
  public void close() {
    client.close();
  }
}
