package dev.keelson.server.state.auth;

/** Makes names of users and roles safe for log lines: clients choose them freely (AU5). */
public final class SafeName {
  private static final int MAX_CHARACTERS = 64;

  private SafeName() {}

  /** The name in quotes, shortened, and without control characters. */
  public static String of(String name) {
    var text = new StringBuilder("'");
    name.codePoints()
        .limit(MAX_CHARACTERS)
        .forEach(c -> text.appendCodePoint(Character.isISOControl(c) || c == '\'' ? '?' : c));
    return text.append('\'').toString();
  }
}
