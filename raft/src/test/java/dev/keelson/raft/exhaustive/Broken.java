package dev.keelson.raft.exhaustive;

/** A safety property of Raft is violated; the message has its number in docs/internals/rules.md. */
final class Broken extends RuntimeException {
  private static final long serialVersionUID = 1;

  Broken(String message) {
    super(message);
  }

  static void unless(boolean condition, String format, Object... arguments) {
    if (!condition) {
      throw new Broken(String.format(format, arguments));
    }
  }
}
