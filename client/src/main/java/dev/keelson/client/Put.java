package dev.keelson.client;

import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.ResponseOp;

/**
 * An operation that writes one key. Instances are immutable, and option methods return a modified
 * copy.
 */
public final class Put extends Op<PutResult> {
  private final PutRequest request;

  private Put(PutRequest request) {
    this.request = request;
  }

  /** Returns an operation that sets the value of a key, and creates the key if necessary. */
  public static Put of(Bytes key, Bytes value) {
    return new Put(
        PutRequest.newBuilder().setKey(key.toByteString()).setValue(value.toByteString()).build());
  }

  /** As {@link #of(Bytes, Bytes)}, with UTF-8 strings. */
  public static Put of(String key, String value) {
    return of(Bytes.of(key), Bytes.of(value));
  }

  /**
   * Returns an operation that changes the lease of a key and keeps its value. The operation fails
   * if the key does not exist.
   */
  public static Put keepingValue(Bytes key, long lease) {
    return new Put(
        PutRequest.newBuilder()
            .setKey(key.toByteString())
            .setIgnoreValue(true)
            .setLease(lease)
            .build());
  }

  /**
   * Returns a copy that attaches the key to the given lease. A put without a lease detaches the key
   * from its current lease.
   */
  public Put withLease(long lease) {
    return new Put(request.toBuilder().setLease(lease).build());
  }

  /**
   * Returns a copy that keeps the key's current lease. The operation fails if the key does not
   * exist.
   */
  public Put keepingLease() {
    return new Put(request.toBuilder().setIgnoreLease(true).build());
  }

  /** Returns a copy whose result includes the previous key-value pair. */
  public Put withPrevious() {
    return new Put(request.toBuilder().setPrevKv(true).build());
  }

  PutRequest message(Namespace namespace) {
    return namespace.outward(request);
  }

  static PutResult result(PutResponse response, Namespace namespace) {
    return new PutResult(
        response.getHeader().getRevision(),
        response.hasPrevKv() ? namespace.inward(response.getPrevKv()) : null);
  }

  @Override
  RequestOp request(Namespace namespace) {
    return RequestOp.newBuilder().setRequestPut(message(namespace)).build();
  }

  @Override
  PutResult result(ResponseOp response, Namespace namespace) {
    return result(response.getResponsePut(), namespace);
  }

  @Override
  boolean isRead() {
    return false;
  }
}
