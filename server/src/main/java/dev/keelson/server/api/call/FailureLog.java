package dev.keelson.server.api.call;

import dev.keelson.machine.time.Clock;
import dev.keelson.server.health.StorageError;
import dev.keelson.server.replication.replica.MemberFailure;
import dev.keelson.server.support.log.LogLimiter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls that failed for a reason of ours; a line a second at most, however many they are. What
 * shows that the member cannot be trusted ends it.
 */
public final class FailureLog implements CallFailures {
  private static final Logger log = LoggerFactory.getLogger(FailureLog.class);

  private final LogLimiter limiter;
  private final MemberFailure failure;

  public FailureLog(Clock clock, MemberFailure failure) {
    this.limiter = new LogLimiter(clock);
    this.failure = failure;
  }

  @Override
  public void callFailed(String method, Throwable cause) {
    if (StorageError.concernsMember(cause)) {
      failure.callFailed(cause);
    }
    var suppressed = limiter.admit("internal error");
    if (suppressed.isPresent()) {
      log.error(
          "request failed with an internal error method={} failed_since_last_line={}",
          method,
          suppressed.getAsLong() + 1,
          cause);
    }
  }
}
