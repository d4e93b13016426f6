package dev.keelson.raft;

/**
 * The node is in a state that must be impossible. Caught only at a thread's root, where it stops
 * this member loudly.
 */
public sealed class InvariantViolation extends RuntimeException permits LostEntries {
  private static final long serialVersionUID = 1;

  public InvariantViolation(String message) {
    super(message);
  }
}
