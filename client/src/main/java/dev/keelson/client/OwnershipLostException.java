package dev.keelson.client;

import dev.keelson.api.status.StatusCode;

/**
 * Thrown if the lock, leadership or lease that an operation depends on is no longer held. The
 * operation was not executed.
 */
public final class OwnershipLostException extends DefiniteException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the status code {@code FAILED_PRECONDITION}. */
  public OwnershipLostException(String message) {
    super(StatusCode.FAILED_PRECONDITION, message);
  }
}
