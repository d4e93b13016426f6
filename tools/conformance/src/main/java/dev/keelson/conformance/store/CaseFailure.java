package dev.keelson.conformance.store;

/**
 * The server did not behave as a case requires; the message has the expected and the actual result.
 */
public final class CaseFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CaseFailure(String message) {
    super(message);
  }
}
