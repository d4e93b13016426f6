package dev.keelson.raft.search;

/** A safety property is violated; the message has its number in docs/internals/rules.md. */
public final class Broken extends RuntimeException {
  private static final long serialVersionUID = 1;

  public Broken(String message) {
    super(message);
  }

  public static void unless(boolean condition, String format, Object... arguments) {
    if (!condition) {
      throw new Broken(String.format(format, arguments));
    }
  }
}
