package dev.keelson.server.api.fair;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.v3electionpb.CampaignRequest;
import dev.keelson.api.v3lockpb.LockRequest;
import dev.keelson.server.state.auth.Client;
import java.util.ArrayList;
import java.util.List;

/**
 * The requests that wait in one line of a {@link FairQueue}.
 *
 * @param path the client, the first segments of the key's prefix, and the connection. No path is
 *     the beginning of another.
 */
public record Flow(List<Object> path) {
  /** For calls that have no connection. */
  public static final Flow NONE = new Flow(List.of("none"));

  /** Enough for a Kubernetes custom resource: {@code /registry/GROUP/KIND/}. */
  private static final int MAX_SEGMENTS = 3;

  private static final int MAX_PREFIX_BYTES = 256;

  /** A call. Its flow is computed only if it has to be queued. */
  @FunctionalInterface
  public interface Source {
    Flow flow();

    /** Adds objects that exist only for this call to its charge in the client memory budget. */
    default void charge(long bytes) {}

    /**
     * Runs work on the connection's thread, after the responses that are already waiting there. It
     * also runs if the call was cancelled.
     */
    default void afterResponses(Runnable work) {
      work.run();
    }

    /** As {@link #afterResponses}, but the thread reads from its sockets first. */
    default void afterReading(Runnable work) {
      work.run();
    }
  }

  /**
   * The flow of a request. Requests without a key are grouped by their type.
   *
   * @param connection any object that stands for the connection, except a string
   */
  public static Flow of(Client client, Object request, Object connection) {
    var path = new ArrayList<>(MAX_SEGMENTS + 2);
    path.add(client);
    var key = keyOf(request);
    if (key.isEmpty()) {
      path.add(request.getClass());
    }
    int start = 0;
    // A slash at the very start belongs to the first segment.
    for (int at = 1; at < Math.min(key.size(), MAX_PREFIX_BYTES); at++) {
      if (key.byteAt(at) == '/' && path.size() <= MAX_SEGMENTS) {
        path.add(key.substring(start, at).toString(ISO_8859_1));
        start = at;
      }
    }
    path.add(connection);
    return new Flow(path);
  }

  /** Whether both have the same client and prefix. */
  boolean hasSameTenant(Flow other) {
    return path.subList(0, path.size() - 1).equals(other.path.subList(0, other.path.size() - 1));
  }

  private static ByteString keyOf(Object request) {
    return switch (request) {
      case RangeRequest range -> range.getKey();
      case PutRequest put -> put.getKey();
      case DeleteRangeRequest delete -> delete.getKey();
      case TxnRequest txn when txn.getSuccessCount() > 0 -> keyOf(txn.getSuccess(0));
      case TxnRequest txn when txn.getCompareCount() > 0 -> txn.getCompare(0).getKey();
      case RequestOp op when op.hasRequestPut() -> keyOf(op.getRequestPut());
      case RequestOp op when op.hasRequestRange() -> keyOf(op.getRequestRange());
      case RequestOp op when op.hasRequestDeleteRange() -> keyOf(op.getRequestDeleteRange());
      case RequestOp op -> keyOf(op.getRequestTxn());
      case LockRequest lock -> lock.getName();
      case CampaignRequest campaign -> campaign.getName();
      default -> ByteString.EMPTY;
    };
  }
}
