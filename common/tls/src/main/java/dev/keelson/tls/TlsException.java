package dev.keelson.tls;

/**
 * Thrown if TLS cannot be initialized with the given configuration. The message is one line that is
 * suitable for an operator.
 */
public final class TlsException extends Exception {
  private static final long serialVersionUID = 1L;

  TlsException(String message) {
    super(message);
  }

  TlsException(String message, Throwable cause) {
    super(message, cause);
  }
}
