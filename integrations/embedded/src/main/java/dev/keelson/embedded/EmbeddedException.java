package dev.keelson.embedded;

/** Thrown if a member of an embedded cluster fails to start, stop or serve requests. */
public final class EmbeddedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  EmbeddedException(String message) {
    super(message);
  }

  EmbeddedException(String message, Throwable cause) {
    super(message, cause);
  }
}
