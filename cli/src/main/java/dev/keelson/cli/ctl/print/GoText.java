package dev.keelson.cli.ctl.print;

import com.google.protobuf.ByteString;

/** Prints bytes as a Go string literal, as etcdctl does in fields. */
public final class GoText {
  private static final int HEX = 16;
  private static final int DELETE = 0x7f;
  private static final int MAX_SHORT = 0xffff;

  private GoText() {}

  public static String quote(ByteString bytes) {
    var quoted = new StringBuilder(bytes.size() + 2).append('"');
    int at = 0;
    while (at < bytes.size()) {
      int length = length(bytes, at);
      if (length == 0) {
        escape(quoted, "\\x", Byte.toUnsignedInt(bytes.byteAt(at)), 2);
        at++;
      } else {
        int letter = bytes.substring(at, at + length).toStringUtf8().codePointAt(0);
        letter(quoted, letter);
        at += length;
      }
    }
    return quoted.append('"').toString();
  }

  public static String quote(String text) {
    return quote(RawText.bytes(text));
  }

  /** The length of the UTF-8 character at this position; 0 if there is none. */
  private static int length(ByteString bytes, int at) {
    int first = Byte.toUnsignedInt(bytes.byteAt(at));
    if (first < 0x80) {
      return 1;
    }
    int length = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : first >= 0xc2 ? 2 : 0;
    if (length == 0 || at + length > bytes.size()) {
      return 0;
    }
    return bytes.substring(at, at + length).isValidUtf8() ? length : 0;
  }

  private static void letter(StringBuilder out, int letter) {
    switch (letter) {
      case '"', '\\' -> out.append('\\').append((char) letter);
      case 0x07 -> out.append("\\a");
      case '\b' -> out.append("\\b");
      case '\f' -> out.append("\\f");
      case '\n' -> out.append("\\n");
      case '\r' -> out.append("\\r");
      case '\t' -> out.append("\\t");
      case 0x0b -> out.append("\\v");
      default -> {
        if (letter < ' ' || letter == DELETE) {
          escape(out, "\\x", letter, 2);
        } else if (isPrintable(letter)) {
          out.appendCodePoint(letter);
        } else if (letter <= MAX_SHORT) {
          escape(out, "\\u", letter, 4);
        } else {
          escape(out, "\\U", letter, 8);
        }
      }
    }
  }

  private static boolean isPrintable(int letter) {
    return switch (Character.getType(letter)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.PRIVATE_USE,
          Character.SURROGATE,
          Character.UNASSIGNED,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          false;
      case Character.SPACE_SEPARATOR -> letter == ' ';
      default -> true;
    };
  }

  private static void escape(StringBuilder out, String prefix, int value, int digits) {
    out.append(prefix);
    for (int shift = 4 * (digits - 1); shift >= 0; shift -= 4) {
      out.append(Character.forDigit(value >> shift & 0xf, HEX));
    }
  }
}
