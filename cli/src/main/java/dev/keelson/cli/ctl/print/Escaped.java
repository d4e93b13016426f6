package dev.keelson.cli.ctl.print;

import com.google.protobuf.ByteString;
import java.util.HexFormat;

/**
 * Makes stored bytes safe for a terminal. Control characters, direction marks and other invisible
 * characters are written as Go escapes, and bytes that are not UTF-8 as {@code \xff}.
 */
public final class Escaped {
  private static final HexFormat HEX = HexFormat.of();

  /** {@link RawText} maps a byte that is not UTF-8 to this plus its value. */
  private static final int RAW_BYTE = 0xdc00;

  private Escaped() {}

  /** For a key. A backslash is doubled, so different keys never look the same. */
  public static String line(ByteString bytes) {
    return line(RawText.of(bytes));
  }

  /** For a name or an argument, as {@link #line(ByteString)}. */
  public static String line(String text) {
    return escape(text, false);
  }

  /** For a value of several lines. Line feeds, tabs and backslashes are kept. */
  public static String block(ByteString bytes) {
    return block(RawText.of(bytes));
  }

  /** As {@link #block(ByteString)}. */
  public static String block(String text) {
    return escape(text, true);
  }

  /** Escapes the same characters in one line of JSON, which keeps its meaning. */
  public static String json(String json) {
    var out = new StringBuilder(json.length());
    json.codePoints()
        .forEach(
            letter -> {
              if (Character.getType(letter) == Character.SURROGATE) {
                out.append("\\ufffd");
              } else if (isUnsafe(letter)) {
                for (char unit : Character.toChars(letter)) {
                  out.append("\\u").append(HEX.toHexDigits(unit));
                }
              } else {
                out.appendCodePoint(letter);
              }
            });
    return out.toString();
  }

  private static String escape(String text, boolean block) {
    var out = new StringBuilder(text.length());
    text.codePoints()
        .forEach(
            letter -> {
              switch (letter) {
                case '\n' -> out.append(block ? "\n" : "\\n");
                case '\t' -> out.append(block ? "\t" : "\\t");
                case '\\' -> out.append(block ? "\\" : "\\\\");
                case '\r' -> out.append("\\r");
                default -> append(out, letter);
              }
            });
    return out.toString();
  }

  private static void append(StringBuilder out, int letter) {
    if (!isUnsafe(letter)) {
      out.appendCodePoint(letter);
    } else if (letter < 0x80 || (letter & ~0xff) == RAW_BYTE) {
      out.append("\\x").append(HEX.toHexDigits((byte) letter));
    } else if (Character.isBmpCodePoint(letter)) {
      out.append("\\u").append(HEX.toHexDigits((char) letter));
    } else {
      out.append("\\U").append(HEX.toHexDigits(letter));
    }
  }

  private static boolean isUnsafe(int letter) {
    return switch (Character.getType(letter)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.SURROGATE ->
          true;
      default -> false;
    };
  }
}
