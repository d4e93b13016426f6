package dev.keelson.bench.suite;

/** Something could not be measured; the message is for the user. */
public final class SuiteException extends Exception {
  private static final long serialVersionUID = 1L;

  public SuiteException(String message) {
    super(message);
  }
}
