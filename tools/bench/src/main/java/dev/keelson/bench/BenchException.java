package dev.keelson.bench;

/** The load could not run as requested; the message is one line for the user. */
final class BenchException extends Exception {
  private static final long serialVersionUID = 1L;

  BenchException(String message) {
    super(message);
  }
}
