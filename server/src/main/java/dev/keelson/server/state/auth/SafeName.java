package dev.keelson.server.state.auth;

import dev.keelson.api.keys.DisplayText;

/** Makes names of users and roles safe for log lines: clients choose them freely (AU5). */
public final class SafeName {
  private static final int MAX_CHARACTERS = 64;

  private SafeName() {}

  /** The name in quotes, shortened, and without invisible characters. */
  public static String of(String name) {
    var text = new StringBuilder("'");
    name.codePoints()
        .limit(MAX_CHARACTERS)
        .forEach(c -> text.appendCodePoint(DisplayText.isUnsafe(c) || c == '\'' ? '?' : c));
    return text.append('\'').toString();
  }
}
