package dev.keelson.server.api.call;

import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.server.cluster.version.Features;
import java.util.Optional;

/** What can be said against a request by looking at it alone, first fault first (P7). */
public final class RequestChecks {
  private RequestChecks() {}

  /** P1, in the words of etcd's gRPC library. */
  public static String messageTooLarge(long bytes, int maxBytes) {
    String text = "grpc: received message larger than max (" + bytes + " vs. " + maxBytes + ")";
    int heapLimit = Features.OWN.getMaxCommandBytes();
    return maxBytes < heapLimit
        ? text
        : "%s: the limit is %d bytes, %s".formatted(text, heapLimit, Features.HEAP_LIMIT);
  }

  /** R5: a key is needed; R15: so is an order that exists. */
  public static Optional<EtcdError> ofRange(RangeRequest range) {
    if (range.getKey().isEmpty()) {
      return Optional.of(EtcdError.EMPTY_KEY);
    }
    if (range.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
        || range.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED) {
      return Optional.of(EtcdError.INVALID_SORT_OPTION);
    }
    return Optional.empty();
  }

  /** U3: what is to be kept must not be given as well. */
  public static Optional<EtcdError> ofPut(PutRequest put) {
    if (put.getKey().isEmpty()) {
      return Optional.of(EtcdError.EMPTY_KEY);
    }
    if (put.getIgnoreValue() && !put.getValue().isEmpty()) {
      return Optional.of(EtcdError.VALUE_PROVIDED);
    }
    if (put.getIgnoreLease() && put.getLease() != 0) {
      return Optional.of(EtcdError.LEASE_PROVIDED);
    }
    return Optional.empty();
  }

  public static Optional<EtcdError> ofDeleteRange(DeleteRangeRequest delete) {
    return delete.getKey().isEmpty() ? Optional.of(EtcdError.EMPTY_KEY) : Optional.empty();
  }
}
