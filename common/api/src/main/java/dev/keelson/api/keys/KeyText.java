package dev.keelson.api.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.HexFormat;

/** Shows a key in a message, a log line or a terminal. */
public final class KeyText {
  private KeyText() {}

  /**
   * The key as text. The bytes of invisible characters, quotes and backslashes are escaped as
   * {@code \xNN}, and so is every non-ASCII byte of a key that is not valid UTF-8.
   */
  public static String of(byte[] key) {
    String decoded = new String(key, UTF_8);
    var text = new StringBuilder();
    if (Arrays.equals(decoded.getBytes(UTF_8), key)) {
      decoded.codePoints().forEach(codePoint -> appendCharacter(text, codePoint));
    } else {
      for (byte next : key) {
        append(text, next & 0xff, next >= 0 && isPlain(next));
      }
    }
    return text.toString();
  }

  private static boolean isPlain(int codePoint) {
    return !DisplayText.isUnsafe(codePoint) && codePoint != '"' && codePoint != '\\';
  }

  private static void appendCharacter(StringBuilder text, int codePoint) {
    if (isPlain(codePoint)) {
      text.appendCodePoint(codePoint);
      return;
    }
    for (byte next : Character.toString(codePoint).getBytes(UTF_8)) {
      append(text, next & 0xff, false);
    }
  }

  private static void append(StringBuilder text, int codePoint, boolean plain) {
    if (plain) {
      text.appendCodePoint(codePoint);
    } else {
      text.append("\\x").append(HexFormat.of().toHexDigits((byte) codePoint));
    }
  }
}
