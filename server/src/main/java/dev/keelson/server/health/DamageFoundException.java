package dev.keelson.server.health;

/** What is on this member's disk is not what was written there: a human must replace it. */
public final class DamageFoundException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public DamageFoundException(String message, Throwable cause) {
    super(message, cause);
  }

  public DamageFoundException(String message) {
    super(message);
  }
}
