package dev.keelson.raft;

/** Thrown by a {@link LogReader} that has reported the failure, and may succeed later. */
public final class UnreadableEntries extends RuntimeException {
  private static final long serialVersionUID = 1;

  public UnreadableEntries(Throwable cause) {
    super(cause.getMessage(), cause);
  }
}
