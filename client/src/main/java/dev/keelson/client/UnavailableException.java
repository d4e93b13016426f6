package dev.keelson.client;

import dev.keelson.api.status.StatusCode;

/**
 * Thrown if the cluster could not serve a call and the store was not modified. The call was a read,
 * a write that was never sent, or a change that the cluster refuses in its present state, as with
 * {@code unhealthy cluster}.
 */
public final class UnavailableException extends DefiniteException {
  private static final long serialVersionUID = 1L;

  UnavailableException(StatusCode code, String message) {
    super(code, message);
  }
}
