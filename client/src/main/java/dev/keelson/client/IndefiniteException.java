package dev.keelson.client;

import dev.keelson.api.status.StatusCode;

/**
 * Thrown if a write was sent but its outcome is unknown. The write may have been applied, may be
 * applied shortly, or may never be applied. It is applied at most once, and the client does not
 * retry it.
 *
 * <p>To determine the outcome, read the keys, or use conditional writes whose effect you can
 * recognize (see {@link Txn} and {@link Condition.Chooser#isStill}).
 */
public sealed class IndefiniteException extends KeelsonException permits SpaceExceededException {
  private static final long serialVersionUID = 1L;

  IndefiniteException(StatusCode code, String message) {
    super(code, message);
  }
}
