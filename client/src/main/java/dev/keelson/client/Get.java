package dev.keelson.client;

import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeRequest.SortOrder;
import dev.keelson.api.etcdserverpb.RangeRequest.SortTarget;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.ResponseOp;
import java.util.Arrays;
import java.util.List;

/**
 * An operation that reads keys. By default, the read is linearizable and uses the latest revision.
 * Instances are immutable, and option methods return a modified copy.
 */
public final class Get extends Op<GetResult> {
  /** The fields by which results can be sorted. */
  public enum Order {
    KEY(SortTarget.KEY),
    VERSION(SortTarget.VERSION),
    CREATE_REVISION(SortTarget.CREATE),
    MOD_REVISION(SortTarget.MOD),
    VALUE(SortTarget.VALUE);

    private final SortTarget target;

    Order(SortTarget target) {
      this.target = target;
    }
  }

  private final RangeRequest request;

  private Get(RangeRequest request) {
    this.request = request;
  }

  /** Returns an operation that reads all keys in the range. */
  public static Get range(KeyRange range) {
    return new Get(
        RangeRequest.newBuilder()
            .setKey(Namespace.first(range))
            .setRangeEnd(Namespace.end(range))
            .build());
  }

  /** Returns an operation that reads one key. */
  public static Get key(Bytes key) {
    return range(KeyRange.single(key));
  }

  /** As {@link #key(Bytes)}, with a UTF-8 key. */
  public static Get key(String key) {
    return range(KeyRange.single(key));
  }

  /** Returns an operation that reads all keys with the prefix. */
  public static Get prefix(String prefix) {
    return range(KeyRange.prefix(prefix));
  }

  /**
   * Returns a copy that reads at most {@code count} keys. {@link GetResult#more()} reports whether
   * the range contains more.
   *
   * @throws IllegalArgumentException if {@code count} is not positive
   */
  public Get limit(long count) {
    if (count < 1) {
      throw new IllegalArgumentException("limit must be positive: " + count);
    }
    return new Get(request.toBuilder().setLimit(count).build());
  }

  /**
   * Returns a copy that reads at the given revision. The read fails with {@link CompactedException}
   * if that revision has been compacted.
   *
   * @throws IllegalArgumentException if {@code revision} is not positive
   */
  public Get atRevision(long revision) {
    if (revision < 1) {
      throw new IllegalArgumentException("revision must be positive: " + revision);
    }
    return new Get(request.toBuilder().setRevision(revision).build());
  }

  /** Returns a copy that sorts the result by the given field, in ascending order. */
  public Get ascendingBy(Order order) {
    return new Get(
        request.toBuilder().setSortOrder(SortOrder.ASCEND).setSortTarget(order.target).build());
  }

  /** Returns a copy that sorts the result by the given field, in descending order. */
  public Get descendingBy(Order order) {
    return new Get(
        request.toBuilder().setSortOrder(SortOrder.DESCEND).setSortTarget(order.target).build());
  }

  /**
   * Returns a copy that reads the local state of one member. A serializable read works without a
   * leader. Its result is consistent but may be stale.
   */
  public Get serializable() {
    return new Get(request.toBuilder().setSerializable(true).build());
  }

  /** Returns a copy that reads keys without their values. */
  public Get keysOnly() {
    return new Get(request.toBuilder().setKeysOnly(true).build());
  }

  /** Returns a copy that reads only {@link GetResult#count()}, without keys or values. */
  public Get countOnly() {
    return new Get(request.toBuilder().setCountOnly(true).build());
  }

  /** Returns a copy that reads only keys last modified at or after the given revision. */
  public Get modifiedSince(long revision) {
    return new Get(request.toBuilder().setMinModRevision(revision).build());
  }

  /** Returns a copy that reads only keys created at or before the given revision. */
  public Get createdUntil(long revision) {
    return new Get(request.toBuilder().setMaxCreateRevision(revision).build());
  }

  KeyRange range() {
    return Namespace.rangeOf(request.getKey(), request.getRangeEnd());
  }

  Get withRange(KeyRange range) {
    return new Get(
        request.toBuilder()
            .setKey(Namespace.first(range))
            .setRangeEnd(Namespace.end(range))
            .build());
  }

  boolean isSerializable() {
    return request.getSerializable();
  }

  /**
   * Whether the result is in key order and without filters, so that a next read can continue after
   * a key.
   */
  boolean isPageable() {
    return request.getSortTarget() == SortTarget.KEY
        && request.getSortOrder() != SortOrder.DESCEND
        && request.getMinModRevision() == 0
        && request.getMaxCreateRevision() == 0
        && !request.getCountOnly();
  }

  Get linearizable() {
    return new Get(request.toBuilder().setSerializable(false).build());
  }

  /** The revision; 0 for the latest. */
  long revision() {
    return request.getRevision();
  }

  /** The limit; 0 for none. */
  long limit() {
    return request.getLimit();
  }

  RangeRequest message(Namespace namespace) {
    return namespace.outward(request);
  }

  static GetResult result(RangeResponse response, Namespace namespace) {
    var found = new KeyValue[response.getKvsCount()];
    Arrays.setAll(found, i -> namespace.inward(response.getKvs(i)));
    return new GetResult(
        response.getHeader().getRevision(),
        List.of(found),
        response.getMore(),
        response.getCount());
  }

  @Override
  RequestOp request(Namespace namespace) {
    return RequestOp.newBuilder().setRequestRange(message(namespace)).build();
  }

  @Override
  GetResult result(ResponseOp response, Namespace namespace) {
    return result(response.getResponseRange(), namespace);
  }

  @Override
  boolean isRead() {
    return true;
  }
}
