package dev.keelson.client;

import dev.keelson.api.status.StatusCode;

/**
 * Thrown if the store has exceeded its space quota. The write may have been applied, because the
 * server checks the quota both before and while it applies a write, and the response does not
 * identify the failed check.
 */
public final class SpaceExceededException extends IndefiniteException {
  private static final long serialVersionUID = 1L;

  SpaceExceededException(StatusCode code, String message) {
    super(code, message);
  }
}
