package dev.keelson.server.bootstrap.discovery;

/** Why the members of a cluster cannot be found; the message is a line for the operator. */
public final class DiscoveryException extends Exception {
  private static final long serialVersionUID = 1L;

  DiscoveryException(String message) {
    super(message);
  }

  DiscoveryException(String message, Throwable cause) {
    super(message, cause);
  }
}
