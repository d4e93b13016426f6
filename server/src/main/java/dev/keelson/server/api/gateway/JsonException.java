package dev.keelson.server.api.gateway;

/** A text that is not JSON, or not of the message that was asked for. */
final class JsonException extends Exception {
  private static final long serialVersionUID = 1;

  JsonException(String message) {
    super(message);
  }

  JsonException(String message, Throwable cause) {
    super(message, cause);
  }
}
