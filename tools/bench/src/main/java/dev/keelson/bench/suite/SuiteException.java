package dev.keelson.bench.suite;

/** Something could not be measured; the message is for the user. */
public final class SuiteException extends Exception {
  private static final long serialVersionUID = 1L;

  public SuiteException(String message) {
    super(message);
  }

  /** Restores the interrupt flag of the current thread, and returns the failure to throw. */
  static SuiteException interrupted() {
    Thread.currentThread().interrupt();
    return new SuiteException("interrupted");
  }
}
