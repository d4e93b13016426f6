package dev.keelson.tls;

/** TLS cannot be set up as it was asked for; the message is one line for the operator. */
public final class TlsException extends Exception {
  private static final long serialVersionUID = 1L;

  TlsException(String message) {
    super(message);
  }

  TlsException(String message, Throwable cause) {
    super(message, cause);
  }
}
