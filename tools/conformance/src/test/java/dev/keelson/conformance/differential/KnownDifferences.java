package dev.keelson.conformance.differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.keelson.api.etcdserverpb.CompactionResponse;
import dev.keelson.api.etcdserverpb.DeleteRangeResponse;
import dev.keelson.api.etcdserverpb.HashKVResponse;
import dev.keelson.api.etcdserverpb.LeaseGrantResponse;
import dev.keelson.api.etcdserverpb.LeaseLeasesResponse;
import dev.keelson.api.etcdserverpb.LeaseRevokeResponse;
import dev.keelson.api.etcdserverpb.LeaseStatus;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeRequest.SortTarget;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.ResponseOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.api.status.EtcdError;
import dev.keelson.conformance.store.Keys;
import dev.keelson.conformance.store.Store;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All permitted differences between two servers of this API, and between v3.7 and the etcd 3.4 it
 * is compared with. Everything else must be equal.
 *
 * <p>Some differences are avoided instead, as {@link RandomCommands} never sends such requests: an
 * unknown sort order or target, and an ignore flag after a delete in one transaction (T23: 3.4
 * crashes); RangeStream; a watch from a negative revision; HashKV at the compacted revision;
 * alarms. {@link WatchTranscript} skips progress responses.
 */
final class KnownDifferences {
  /** Longer than any run, and shorter than any of its leases (RandomCommands). */
  private static final long OLDEST_SECONDS = 3_000;

  private static final Set<String> CHECKS_OF_A_PATH =
      Stream.of(
              EtcdError.LEASE_NOT_FOUND,
              EtcdError.KEY_NOT_FOUND,
              EtcdError.FUTURE_REV,
              EtcdError.COMPACTED)
          .map(error -> error.code() + " " + error.message())
          .collect(Collectors.toUnmodifiableSet());

  private KnownDifferences() {}

  /** The part of an answer that must be equal. */
  static Object essence(Command command, Object answer) {
    return switch (answer) {
      case RangeResponse r -> range(((Command.Range) command).request(), r);
      case PutResponse r -> r.toBuilder().setHeader(bare(r.getHeader())).build();
      case DeleteRangeResponse r -> r.toBuilder().setHeader(bare(r.getHeader())).build();
      case TxnResponse r ->
          txn(((Command.Transaction) command).request(), r).toBuilder()
              .setHeader(bare(r.getHeader()))
              .build();
      case CompactionResponse r -> r.toBuilder().setHeader(bare(r.getHeader())).build();
      case HashKVResponse r -> hash(r);
      case LeaseGrantResponse r -> grant(((Command.Grant) command).request().getID(), r);
      case LeaseRevokeResponse r -> r.toBuilder().setHeader(bare(r.getHeader())).build();
      case LeaseTimeToLiveResponse r -> timeToLive(r);
      case LeaseLeasesResponse r -> leases(r);
      case String error when command instanceof Command.Transaction(var request) ->
          refusal(request, error);
      case Message other -> throw new IllegalArgumentException("nobody asked for " + other);
      default -> answer;
    };
  }

  /** Removes the cluster, member and term, which differ between servers. */
  static ResponseHeader bare(ResponseHeader header) {
    return ResponseHeader.newBuilder().setRevision(header.getRevision()).build();
  }

  /**
   * 3.4 loses a delete at which a compaction stopped; v3.7 still has its event (C5). What a watcher
   * of 3.4 gets depends on when the compaction runs.
   */
  static boolean mayBeForgotten(Event event, Set<Long> floors) {
    return event.getType() == Event.EventType.DELETE
        && floors.contains(event.getKv().getModRevision());
  }

  /**
   * While there are no keys, etcd's hash includes entries up to the compacted revision that it
   * otherwise leaves out, until its compaction has removed them: even two etcds may differ.
   */
  static boolean hashIsUncertain(Store store) {
    return store.range(new Keys(ByteString.EMPTY).everything().setCountOnly(true)).getCount() == 0;
  }

  private static Object range(RangeRequest request, RangeResponse response) {
    List<KeyValue> kvs = withoutLeases(request, response).getKvsList();
    if (request.getSortTarget() == SortTarget.KEY) {
      return response.toBuilder()
          .setHeader(bare(response.getHeader()))
          .clearKvs()
          .addAllKvs(kvs)
          .build();
    }
    // R11: keys of equal rank may come in any order: ranks are compared in order, keys as a set.
    return List.of(
        response.getHeader().getRevision(),
        response.getCount(),
        response.getMore(),
        kvs.stream().map(kv -> rank(request.getSortTarget(), kv)).toList(),
        request.getLimit() > 0 ? Set.of() : Set.copyOf(kvs));
  }

  /** 3.4 keeps the lease in a keys_only answer (R14). */
  private static RangeResponse withoutLeases(RangeRequest request, RangeResponse response) {
    return request.getKeysOnly()
        ? response.toBuilder()
            .clearKvs()
            .addAllKvs(
                response.getKvsList().stream()
                    .map(kv -> kv.toBuilder().clearLease().build())
                    .toList())
            .build()
        : response;
  }

  /** The same for the ranges of a transaction, at any depth. */
  private static TxnResponse txn(TxnRequest request, TxnResponse response) {
    List<RequestOp> ops =
        response.getSucceeded() ? request.getSuccessList() : request.getFailureList();
    var essence = response.toBuilder();
    for (int i = 0; i < Math.min(ops.size(), response.getResponsesCount()); i++) {
      ResponseOp inner = response.getResponses(i);
      if (ops.get(i).hasRequestRange()) {
        essence
            .getResponsesBuilder(i)
            .setResponseRange(
                withoutLeases(ops.get(i).getRequestRange(), inner.getResponseRange()));
      } else if (ops.get(i).hasRequestTxn()) {
        essence
            .getResponsesBuilder(i)
            .setResponseTxn(txn(ops.get(i).getRequestTxn(), inner.getResponseTxn()));
      }
    }
    return essence.build();
  }

  /**
   * v3.7 reports the first operation that cannot run, and its lease before its key (T10). 3.4
   * reports puts before ranges, and the key first.
   */
  private static String refusal(TxnRequest request, String error) {
    return CHECKS_OF_A_PATH.contains(error) && mayFailInSeveralWays(request)
        ? "an operation that cannot run"
        : error;
  }

  private static boolean mayFailInSeveralWays(TxnRequest request) {
    return waysToFail(request.getSuccessList()) + waysToFail(request.getFailureList()) > 1;
  }

  private static int waysToFail(List<RequestOp> ops) {
    return ops.stream()
        .mapToInt(
            op -> {
              var put = op.getRequestPut();
              return (put.getLease() == 0 ? 0 : 1)
                  + (put.getIgnoreValue() || put.getIgnoreLease() ? 1 : 0)
                  + (op.getRequestRange().getRevision() == 0 ? 0 : 1)
                  + waysToFail(op.getRequestTxn().getSuccessList())
                  + waysToFail(op.getRequestTxn().getFailureList());
            })
        .sum();
  }

  private static Object rank(SortTarget target, KeyValue kv) {
    return switch (target) {
      case KEY, UNRECOGNIZED -> kv.getKey();
      case VERSION -> kv.getVersion();
      case CREATE -> kv.getCreateRevision();
      case MOD -> kv.getModRevision();
      case VALUE -> kv.getValue();
    };
  }

  /** 3.4 has no hash_revision (C13). */
  private static Object hash(HashKVResponse response) {
    return response.toBuilder().setHeader(bare(response.getHeader())).clearHashRevision().build();
  }

  /** Ids chosen by a server differ (L1). */
  private static Object grant(long asked, LeaseGrantResponse response) {
    var essence = response.toBuilder().setHeader(bare(response.getHeader()));
    return asked == 0 ? essence.clearID().build() : essence.build();
  }

  /** The two servers read their clocks at different moments, and keys come in any order (L10). */
  private static Object timeToLive(LeaseTimeToLiveResponse response) {
    long passed = response.getGrantedTTL() - response.getTTL();
    boolean young = response.getTTL() > 0 && passed >= 0 && passed < OLDEST_SECONDS;
    var sorted = response.getKeysList().stream().map(k -> k.toStringUtf8()).sorted().toList();
    return List.of(
        response.getHeader().getRevision(),
        response.getID(),
        response.getGrantedTTL(),
        young ? "young" : "TTL " + response.getTTL(),
        sorted);
  }

  /** The order of leases is not defined (L11). */
  private static Object leases(LeaseLeasesResponse response) {
    return List.of(
        response.getHeader().getRevision(),
        response.getLeasesList().stream()
            .map(LeaseStatus::getID)
            .sorted(Comparator.naturalOrder())
            .collect(Collectors.toList()));
  }
}
