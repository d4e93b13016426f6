package dev.keelson.client;

import dev.keelson.api.status.StatusCode;

/**
 * Thrown if a call failed without modifying the store. The call cannot take effect later, so it is
 * safe to retry.
 */
public abstract sealed class DefiniteException extends KeelsonException
    permits AccessDeniedException,
        ClientClosedException,
        CompactedException,
        InvalidRequestException,
        NotFoundException,
        OverloadedException,
        OwnershipLostException,
        UnavailableException,
        UnsupportedException {
  private static final long serialVersionUID = 1L;

  DefiniteException(StatusCode code, String message) {
    super(code, message);
  }
}
