package dev.keelson.server.state.auth;

import com.google.gson.JsonParser;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the JSON of a signed token as Go does. Gson's lenient mode accepts invalid JSON, and its
 * strict mode rejects some long numbers.
 */
final class TokenJson {
  private static final int MAX_DEPTH = 1_000;
  private static final Pattern LONE_SURROGATE = Pattern.compile("\\p{Cs}");

  /** A string, a number, a literal, a delimiter, or the empty text at the end. */
  private static final Pattern ELEMENT =
      Pattern.compile(
          "\\G[ \\t\\r\\n]*+("
              + "\"(?:[^\"\\\\\\x00-\\x1f]++|\\\\[\"\\\\/bfnrt]|\\\\u\\p{XDigit}{4})*+\""
              + "|-?(?:0|[1-9]\\d*)(?:\\.\\d+)?(?:[eE][+-]?\\d+)?"
              + "|true|false|null|[\\[\\]{},:]|\\z)");

  private final Matcher elements;

  private TokenJson(String json) {
    this.elements = ELEMENT.matcher(json);
  }

  /**
   * Returns the last field of each name. A string becomes a {@code String}, a number a {@code
   * Double}, and any other value a {@code Map}.
   *
   * @throws IllegalArgumentException unless the text is one valid JSON object
   */
  static Map<String, Object> parse(String json) {
    var parser = new TokenJson(json);
    require(parser.next().equals("{"));
    var fields = parser.entries("}", 1);
    require(parser.next().isEmpty());
    return fields;
  }

  /** Reads the rest of an object or an array, and returns the fields of an object. */
  private Map<String, Object> entries(String end, int depth) {
    require(depth <= MAX_DEPTH);
    var fields = new HashMap<String, Object>();
    String element = next();
    if (element.equals(end)) {
      return fields;
    }
    while (true) {
      if (end.equals("]")) {
        value(element, depth);
      } else {
        require(element.startsWith("\"") && next().equals(":"));
        fields.put(string(element), value(next(), depth));
      }
      String delimiter = next();
      if (delimiter.equals(end)) {
        return fields;
      }
      require(delimiter.equals(","));
      element = next();
    }
  }

  private Object value(String element, int depth) {
    return switch (element) {
      case "{" -> entries("}", depth + 1);
      case "[" -> entries("]", depth + 1);
      case "true", "false", "null" -> Map.of();
      default -> element.startsWith("\"") ? string(element) : number(element);
    };
  }

  private static String string(String quoted) {
    if (quoted.indexOf('\\') < 0) {
      return quoted.substring(1, quoted.length() - 1);
    }
    // In a command, a lone surrogate would become '?' and so name another user.
    String text = JsonParser.parseString(quoted).getAsString();
    return LONE_SURROGATE.matcher(text).replaceAll("\ufffd");
  }

  private static Double number(String element) {
    double number = Double.parseDouble(element); // rejects a delimiter
    require(Double.isFinite(number));
    return number;
  }

  private String next() {
    require(elements.find());
    return elements.group(1);
  }

  private static void require(boolean valid) {
    if (!valid) {
      throw new IllegalArgumentException("invalid JSON");
    }
  }
}
