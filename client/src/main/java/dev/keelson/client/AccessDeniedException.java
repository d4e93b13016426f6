package dev.keelson.client;

import dev.keelson.api.status.StatusCode;

/** Thrown if authentication fails or the user lacks permission for the request. */
public final class AccessDeniedException extends DefiniteException {
  private static final long serialVersionUID = 1L;

  AccessDeniedException(StatusCode code, String message) {
    super(code, message);
  }
}
