package dev.keelson.client;

import dev.keelson.api.status.StatusCode;

/**
 * The base class of exceptions for failed calls. A {@link DefiniteException} means that the store
 * was not modified. An {@link IndefiniteException} means that it may have been modified.
 */
public abstract sealed class KeelsonException extends RuntimeException
    permits DefiniteException, IndefiniteException {
  private static final long serialVersionUID = 1L;

  private final StatusCode code;

  KeelsonException(StatusCode code, String message) {
    super(message);
    this.code = code;
  }

  /**
   * Returns the gRPC status code, or the closest equivalent if the failure originated in the
   * client.
   */
  public StatusCode code() {
    return code;
  }
}
