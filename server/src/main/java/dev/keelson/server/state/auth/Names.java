package dev.keelson.server.state.auth;

import java.util.Comparator;

/** The special names of users and roles, and the order of names. */
final class Names {
  /**
   * The user that must exist to enable authentication, and the role that allows everything (AU5).
   */
  static final String ROOT = "root";

  /** Orders names by their UTF-8 bytes, which is the order of their code points (AU14). */
  static final Comparator<String> ORDER = Names::compare;

  private Names() {}

  private static int compare(String left, String right) {
    int at = 0;
    while (at < left.length() && at < right.length()) {
      int one = left.codePointAt(at);
      int other = right.codePointAt(at);
      if (one != other) {
        return Integer.compare(one, other);
      }
      at += Character.charCount(one);
    }
    return Integer.compare(left.length(), right.length());
  }
}
