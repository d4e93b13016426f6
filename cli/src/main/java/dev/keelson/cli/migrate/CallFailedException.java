package dev.keelson.cli.migrate;

import dev.keelson.api.status.EtcdError;
import java.util.stream.Stream;

/** A call to a cluster failed. */
public final class CallFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean passing;
  private final boolean unsupported;

  /**
   * @param passing whether the reason may pass: a member that is away, not a bad request. A change
   *     may have been made then.
   */
  public CallFailedException(boolean passing, String message) {
    this(passing, false, message);
  }

  CallFailedException(boolean passing, boolean unsupported, String message) {
    super(message);
    this.passing = passing;
    this.unsupported = unsupported;
  }

  /** Whether the server lacks the method. */
  boolean isUnsupported() {
    return unsupported;
  }

  /** Waiting does not help against wrong credentials. */
  CallFailedException orThrowIfDenied() {
    if (Stream.of(EtcdError.AUTH_FAILED, EtcdError.PERMISSION_DENIED, EtcdError.USER_EMPTY)
        .anyMatch(error -> reason().contains(error.message()))) {
      throw this;
    }
    return this;
  }

  boolean isCompacted() {
    return reason().contains(EtcdError.COMPACTED.message());
  }

  boolean isPassing() {
    return passing;
  }

  String reason() {
    return String.valueOf(getMessage());
  }
}
