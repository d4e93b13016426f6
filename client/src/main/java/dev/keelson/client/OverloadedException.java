package dev.keelson.client;

import dev.keelson.api.status.StatusCode;

/** Thrown if the cluster rejected a request because of overload, without executing it. */
public final class OverloadedException extends DefiniteException {
  private static final long serialVersionUID = 1L;

  OverloadedException(StatusCode code, String message) {
    super(code, message);
  }
}
