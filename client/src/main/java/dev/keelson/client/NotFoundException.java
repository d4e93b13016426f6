package dev.keelson.client;

import dev.keelson.api.status.StatusCode;

/** Thrown if the request refers to a lease or member that does not exist. */
public final class NotFoundException extends DefiniteException {
  private static final long serialVersionUID = 1L;

  NotFoundException(StatusCode code, String message) {
    super(code, message);
  }
}
