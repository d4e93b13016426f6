package dev.keelson.client;

import dev.keelson.api.status.StatusCode;

/** Thrown if the server does not implement the requested method. */
public final class UnsupportedException extends DefiniteException {
  private static final long serialVersionUID = 1L;

  UnsupportedException(StatusCode code, String message) {
    super(code, message);
  }
}
