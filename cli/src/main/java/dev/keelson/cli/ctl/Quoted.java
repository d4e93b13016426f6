package dev.keelson.cli.ctl;

import com.google.protobuf.ByteString;
import dev.keelson.cli.ctl.print.RawText;
import java.util.ArrayList;
import java.util.List;

/** Parses quoted strings in transactions: "double" with Go's escapes, or 'single' without. */
final class Quoted {
  private static final int HEX = 16;
  private static final int OCTAL = 8;
  private static final String ESCAPES = "abfnrtv\\\"'";
  private static final String MEANT = "\u0007\b\f\n\r\t\u000b\\\"'";

  private final String text;
  private int at;

  private Quoted(String text) {
    this.text = text;
  }

  /** Splits a line into words like a shell. */
  static List<String> words(String line) throws CtlException {
    var reader = new Quoted(line);
    var words = new ArrayList<String>();
    reader.skipSpaces();
    while (reader.at < line.length()) {
      words.add(RawText.of(reader.word()));
      reader.skipSpaces();
    }
    return words;
  }

  /** Resolves Go's escapes in a string without its quotes. */
  static ByteString unescape(String text) throws CtlException {
    var reader = new Quoted(text);
    var bytes = ByteString.newOutput();
    while (reader.at < text.length()) {
      reader.letter(bytes);
    }
    return bytes.toByteString();
  }

  private void skipSpaces() {
    while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
      at++;
    }
  }

  private ByteString word() throws CtlException {
    char quote = text.charAt(at);
    if (quote != '"' && quote != '\'') {
      int from = at;
      while (at < text.length() && !Character.isWhitespace(text.charAt(at))) {
        at++;
      }
      return RawText.bytes(text.substring(from, at));
    }
    at++;
    var bytes = ByteString.newOutput();
    while (at < text.length() && text.charAt(at) != quote) {
      if (quote == '"') {
        letter(bytes);
      } else {
        plain(bytes);
      }
    }
    if (at == text.length()) {
      throw malformed(text, "missing closing quote");
    }
    at++;
    return bytes.toByteString();
  }

  private void letter(ByteString.Output bytes) throws CtlException {
    if (text.charAt(at) != '\\') {
      plain(bytes);
      return;
    }
    if (++at == text.length()) {
      throw malformed(text, "trailing backslash");
    }
    char escape = text.charAt(at);
    int simple = ESCAPES.indexOf(escape);
    if (simple >= 0) {
      at++;
      bytes.write(MEANT.charAt(simple));
      return;
    }
    switch (escape) {
      case 'x' -> bytes.write(number(at + 1, 2, HEX));
      case 'u' -> unicode(bytes, number(at + 1, 4, HEX));
      case 'U' -> unicode(bytes, number(at + 1, 8, HEX));
      default -> bytes.write(number(at, 3, OCTAL));
    }
  }

  private void plain(ByteString.Output bytes) {
    unicode(bytes, text.codePointAt(at));
    at += Character.charCount(text.codePointAt(at));
  }

  private static void unicode(ByteString.Output bytes, int letter) {
    byte[] coded = RawText.array(Character.toString(letter));
    bytes.write(coded, 0, coded.length);
  }

  private int number(int from, int digits, int radix) throws CtlException {
    int to = from + digits;
    try {
      int value = Integer.parseInt(text.substring(from, to), radix);
      if (value >= 0 && value <= Character.MAX_CODE_POINT) {
        at = to;
        return value;
      }
    } catch (NumberFormatException | StringIndexOutOfBoundsException e) {
      // Rejected below, like a number that is no valid character.
    }
    throw malformed(text, "unknown escape sequence");
  }

  private static CtlException malformed(String text, String why) {
    return new CtlException(CtlException.BAD_INPUT, "malformed text: " + text + " (" + why + ")");
  }
}
