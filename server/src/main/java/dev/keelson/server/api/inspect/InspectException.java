package dev.keelson.server.api.inspect;

import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;

/** Ends an Inspect call with a status for its client. */
public final class InspectException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final StatusCode code;

  public InspectException(StatusCode code, String message) {
    super(message, null, false, false);
    this.code = code;
  }

  public InspectException(EtcdError error) {
    this(error.code(), error.message());
  }

  public static InspectException invalid(String message) {
    return new InspectException(StatusCode.INVALID_ARGUMENT, message);
  }

  StatusCode code() {
    return code;
  }
}
