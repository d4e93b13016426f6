package dev.keelson.client;

import dev.keelson.api.status.StatusCode;

/**
 * Thrown if no member responded in time and the store was not modified. The call was either a read,
 * or a write that was never sent.
 */
public final class UnavailableException extends DefiniteException {
  private static final long serialVersionUID = 1L;

  UnavailableException(StatusCode code, String message) {
    super(code, message);
  }
}
