package dev.keelson.server.state.apply;

/**
 * This member's state differs from that of the majority after the same log: it must stop serving.
 */
public final class DivergedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public DivergedException(String message) {
    super(message);
  }
}
