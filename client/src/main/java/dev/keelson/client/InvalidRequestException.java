package dev.keelson.client;

import dev.keelson.api.status.StatusCode;

/** Thrown if a request is malformed, or is invalid in the current state of the store. */
public sealed class InvalidRequestException extends DefiniteException
    permits QuotaExceededException {
  private static final long serialVersionUID = 1L;

  InvalidRequestException(StatusCode code, String message) {
    super(code, message);
  }
}
