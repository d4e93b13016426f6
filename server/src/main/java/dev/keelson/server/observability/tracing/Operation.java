package dev.keelson.server.observability.tracing;

import static io.opentelemetry.api.common.AttributeKey.booleanKey;
import static io.opentelemetry.api.common.AttributeKey.longKey;
import static io.opentelemetry.api.common.AttributeKey.stringKey;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.etcdserverpb.CompactionRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseRevokeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import io.grpc.MethodDescriptor;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import java.util.Map;
import java.util.Optional;

/**
 * What a message asks of the store, as a span within that of its call. Names and attributes are
 * etcd's (OP42); values are no part of them.
 *
 * @param endsWithItsAnswer false if there are many answers: it ends with the call then
 */
record Operation(String name, boolean endsWithItsAnswer, Reader reader) {
  private static final Map<String, Operation> BY_METHOD =
      Map.ofEntries(
          of(KVGrpc.getRangeMethod(), "range", Operation::range),
          Map.entry(
              KVGrpc.getRangeStreamMethod().getFullMethodName(),
              new Operation("range_streaming", false, Operation::range)),
          of(KVGrpc.getPutMethod(), "put", Operation::put),
          of(KVGrpc.getDeleteRangeMethod(), "delete_range", Operation::deleteRange),
          of(KVGrpc.getTxnMethod(), "txn", Operation::txn),
          of(KVGrpc.getCompactMethod(), "compact", Operation::compact),
          of(LeaseGrpc.getLeaseGrantMethod(), "lease_grant", Operation::leaseGrant),
          of(LeaseGrpc.getLeaseRevokeMethod(), "lease_revoke", Operation::leaseRevoke),
          of(LeaseGrpc.getLeaseKeepAliveMethod(), "lease_renew", Operation::leaseRenew),
          of(WatchGrpc.getWatchMethod(), "watch", Operation::watch));

  /** Reads what is told of a request; empty if it asks for no such operation. */
  @FunctionalInterface
  interface Reader {
    Optional<AttributesBuilder> read(byte[] request) throws InvalidProtocolBufferException;
  }

  /** The operation that messages of this method ask for. */
  static Optional<Operation> of(String fullMethodName) {
    return Optional.ofNullable(BY_METHOD.get(fullMethodName));
  }

  private static Map.Entry<String, Operation> of(
      MethodDescriptor<?, ?> method, String name, Reader reader) {
    return Map.entry(method.getFullMethodName(), new Operation(name, true, reader));
  }

  /** The attributes of a request's span; empty if it has none, or cannot be read. */
  Optional<Attributes> attributes(byte[] request) {
    try {
      return reader.read(request).map(AttributesBuilder::build);
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty(); // the call fails of it as well
    }
  }

  private static Optional<AttributesBuilder> range(byte[] bytes)
      throws InvalidProtocolBufferException {
    var request = RangeRequest.parseFrom(bytes);
    return Optional.of(
        span(request.getKey(), request.getRangeEnd())
            .put(longKey("rev"), request.getRevision())
            .put(longKey("limit"), request.getLimit())
            .put(booleanKey("count_only"), request.getCountOnly())
            .put(booleanKey("keys_only"), request.getKeysOnly()));
  }

  private static Optional<AttributesBuilder> put(byte[] bytes)
      throws InvalidProtocolBufferException {
    var request = PutRequest.parseFrom(bytes);
    return Optional.of(Attributes.builder().put(stringKey("key"), request.getKey().toStringUtf8()));
  }

  private static Optional<AttributesBuilder> deleteRange(byte[] bytes)
      throws InvalidProtocolBufferException {
    var request = DeleteRangeRequest.parseFrom(bytes);
    return Optional.of(span(request.getKey(), request.getRangeEnd()));
  }

  private static Optional<AttributesBuilder> txn(byte[] bytes)
      throws InvalidProtocolBufferException {
    var request = TxnRequest.parseFrom(bytes);
    return Optional.of(
        Attributes.builder()
            .put(longKey("compare_len"), request.getCompareCount())
            .put(longKey("success_len"), request.getSuccessCount())
            .put(longKey("failure_len"), request.getFailureCount()));
  }

  private static Optional<AttributesBuilder> compact(byte[] bytes)
      throws InvalidProtocolBufferException {
    var request = CompactionRequest.parseFrom(bytes);
    return Optional.of(
        Attributes.builder()
            .put(booleanKey("is_physical"), request.getPhysical())
            .put(longKey("rev"), request.getRevision()));
  }

  private static Optional<AttributesBuilder> leaseGrant(byte[] bytes)
      throws InvalidProtocolBufferException {
    var request = LeaseGrantRequest.parseFrom(bytes);
    return Optional.of(id(request.getID()).put(longKey("ttl"), request.getTTL()));
  }

  private static Optional<AttributesBuilder> leaseRevoke(byte[] bytes)
      throws InvalidProtocolBufferException {
    return Optional.of(id(LeaseRevokeRequest.parseFrom(bytes).getID()));
  }

  private static Optional<AttributesBuilder> leaseRenew(byte[] bytes)
      throws InvalidProtocolBufferException {
    return Optional.of(id(LeaseKeepAliveRequest.parseFrom(bytes).getID()));
  }

  /** Of a new watch: from its request to the next answer, which mostly says that it is there. */
  private static Optional<AttributesBuilder> watch(byte[] bytes)
      throws InvalidProtocolBufferException {
    var request = WatchRequest.parseFrom(bytes);
    if (!request.hasCreateRequest()) {
      return Optional.empty();
    }
    var created = request.getCreateRequest();
    return Optional.of(
        span(created.getKey(), created.getRangeEnd())
            .put(longKey("start_rev"), created.getStartRevision()));
  }

  private static AttributesBuilder span(ByteString key, ByteString end) {
    return Attributes.builder()
        .put(stringKey("range_begin"), key.toStringUtf8())
        .put(stringKey("range_end"), end.toStringUtf8());
  }

  private static AttributesBuilder id(long lease) {
    return Attributes.builder().put(longKey("id"), lease);
  }
}
