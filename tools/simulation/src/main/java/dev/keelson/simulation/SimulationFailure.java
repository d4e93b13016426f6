package dev.keelson.simulation;

/**
 * A broken invariant. An Error, so that no handler in the code under test can catch it and go on.
 */
public final class SimulationFailure extends Error {
  private static final long serialVersionUID = 1;

  private final String invariant;

  public SimulationFailure(String invariant, String message) {
    super(invariant + ": " + message);
    this.invariant = invariant;
  }

  public SimulationFailure(String invariant, String message, Throwable cause) {
    super(invariant + ": " + message, cause);
    this.invariant = invariant;
  }

  /** The rule's number in docs/internals/rules.md, or a word. */
  public String invariant() {
    return invariant;
  }
}
