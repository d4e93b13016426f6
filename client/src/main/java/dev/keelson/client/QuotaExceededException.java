package dev.keelson.client;

import dev.keelson.api.status.StatusCode;

/**
 * Thrown if a write would exceed the size quota of a prefix. Nothing was written. The message names
 * the prefix, its usage and the limit.
 *
 * @see Quotas
 */
public final class QuotaExceededException extends InvalidRequestException {
  private static final long serialVersionUID = 1L;

  QuotaExceededException(StatusCode code, String message) {
    super(code, message);
  }
}
