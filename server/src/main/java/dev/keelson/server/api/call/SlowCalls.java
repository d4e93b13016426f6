package dev.keelson.server.api.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.v3electionpb.ElectionGrpc;
import dev.keelson.api.v3lockpb.LockGrpc;
import dev.keelson.machine.time.Clock;
import dev.keelson.server.support.log.LogLimiter;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Status;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of unary calls that took long: a line a second for each method at most, with a key and
 * without values. Thread-safe.
 */
public final class SlowCalls {
  private static final Logger log = LoggerFactory.getLogger(SlowCalls.class);
  private static final int MAX_KEY_BYTES = 128;

  /** They last until another client gives something up. */
  private static final Set<String> WAITING =
      Set.of(
          LockGrpc.getLockMethod().getFullMethodName(),
          ElectionGrpc.getCampaignMethod().getFullMethodName());

  private final Clock clock;
  private final long allowedNanos;
  private final LogLimiter limiter;

  /** Warns of calls that take longer than allowed. */
  public SlowCalls(Clock clock, long allowedNanos) {
    this.clock = clock;
    this.allowedNanos = allowedNanos;
    this.limiter = new LogLimiter(clock);
  }

  /** The moment at which a call begins, to be told at its end. */
  long begin() {
    return clock.nanoTime();
  }

  /**
   * A call is answered, or its client has gone.
   *
   * @param request what was asked for; anything if it was never read
   */
  void ended(
      String method, long begunNanos, Object request, Attributes connection, Status.Code code) {
    long nanos = clock.nanoTime() - begunNanos;
    if (nanos <= allowedNanos || WAITING.contains(method)) {
      return;
    }
    limiter
        .admit(method)
        .ifPresent(
            suppressed ->
                log.warn(
                    "slow request method={} ms={} code={} remote={} key=\"{}\" suppressed={}",
                    method,
                    nanos / 1_000_000,
                    code,
                    remote(connection),
                    keyOf(request),
                    suppressed));
  }

  private static Object remote(Attributes connection) {
    var address = connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    return address == null ? "gateway" : address;
  }

  /** The first key that a request names, as C would write it; empty if it names none. */
  private static String keyOf(Object request) {
    return switch (request) {
      case RangeRequest range -> text(range.getKey());
      case PutRequest put -> text(put.getKey());
      case DeleteRangeRequest delete -> text(delete.getKey());
      case TxnRequest txn when txn.getCompareCount() > 0 -> text(txn.getCompare(0).getKey());
      default -> "";
    };
  }

  private static String text(ByteString key) {
    return TextFormat.escapeBytes(key.substring(0, Math.min(key.size(), MAX_KEY_BYTES)));
  }
}
