package dev.keelson.cli.ctl.print;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Writes a JSON object as Go does: omits empty values that are marked {@code omitEmpty}, and writes
 * bytes as Base64.
 */
public final class JsonObject {
  private static final int FIRST_PRINTABLE = 0x20;
  private static final int HEX = 16;

  private final StringBuilder out;
  private boolean empty = true;

  private JsonObject(StringBuilder out) {
    this.out = out;
  }

  /** Returns the JSON text of an object with these fields. */
  public static String of(Consumer<JsonObject> fields) {
    var text = new StringBuilder();
    write(text, fields);
    return text.toString();
  }

  /** Returns the JSON text of an object, with escapes that make it safe to print to a terminal. */
  public static String escaped(Consumer<JsonObject> fields) {
    return Escaped.json(of(fields));
  }

  private static void write(StringBuilder out, Consumer<JsonObject> fields) {
    out.append('{');
    fields.accept(new JsonObject(out));
    out.append('}');
  }

  private StringBuilder name(String name) {
    out.append(empty ? "\"" : ",\"").append(name).append("\":");
    empty = false;
    return out;
  }

  /** Adds a value that is JSON already, even if it is empty. */
  public JsonObject raw(String name, String value) {
    name(name).append(value);
    return this;
  }

  public JsonObject number(String name, long value) {
    return value == 0 ? this : raw(name, Long.toString(value));
  }

  JsonObject unsigned(String name, long value) {
    return value == 0 ? this : raw(name, Long.toUnsignedString(value));
  }

  public JsonObject flag(String name, boolean value) {
    return value ? raw(name, "true") : this;
  }

  JsonObject bytes(String name, ByteString value) {
    return value.isEmpty() ? this : raw(name, base64(value));
  }

  public JsonObject text(String name, String value) {
    return value.isEmpty() ? this : raw(name, quoted(value));
  }

  /**
   * Adds NAME_base64, and NAME_text if the key is UTF-8. All of Keelson's own commands have both.
   */
  public JsonObject keyForms(String name, ByteString key) {
    return (key.isValidUtf8() ? raw(name + "_text", quoted(key.toStringUtf8())) : this)
        .raw(name + "_base64", base64(key));
  }

  public JsonObject texts(String name, List<String> values) {
    return values.isEmpty()
        ? this
        : raw(name, "[" + String.join(",", values.stream().map(JsonObject::quoted).toList()) + "]");
  }

  JsonObject header(ResponseHeader header) {
    return object("header", each -> JsonPrinter.header(each, header));
  }

  JsonObject object(String name, Consumer<JsonObject> fields) {
    write(name(name), fields);
    return this;
  }

  public <T> JsonObject objects(String name, List<T> values, BiConsumer<JsonObject, T> fields) {
    return values.isEmpty() ? this : allObjects(name, values, fields);
  }

  /** Adds a list, even if it is empty. */
  public <T> JsonObject allObjects(String name, List<T> values, BiConsumer<JsonObject, T> fields) {
    return raw(name, array(values, fields));
  }

  /** Adds a list of any length, unless it is empty, and moves the text so far to the output. */
  <T> void objects(String name, Iterator<T> values, BiConsumer<JsonObject, T> fields, Output to) {
    list(name, values, value -> write(out, object -> fields.accept(object, value)), to);
  }

  /** The same for a list of bytes. */
  void bytes(String name, Iterator<ByteString> values, Output to) {
    list(name, values, value -> out.append(base64(value)), to);
  }

  private <T> void list(String name, Iterator<T> values, Consumer<T> element, Output to) {
    if (values.hasNext()) {
      name(name).append('[');
    }
    while (values.hasNext()) {
      element.accept(values.next());
      to.text(out.toString());
      out.setLength(0);
      out.append(values.hasNext() ? ',' : ']');
    }
  }

  /** Returns the JSON text of an array with one object for each value. */
  static <T> String array(List<T> values, BiConsumer<JsonObject, T> fields) {
    var array = new StringJoiner(",", "[", "]");
    for (T value : values) {
      array.add(of(object -> fields.accept(object, value)));
    }
    return array.toString();
  }

  static String base64(ByteString value) {
    return '"' + Base64.getEncoder().encodeToString(value.toByteArray()) + '"';
  }

  static String quoted(String text) {
    var quoted = new StringBuilder(text.length() + 2).append('"');
    for (int i = 0; i < text.length(); i++) {
      char letter = text.charAt(i);
      switch (letter) {
        case '"', '\\' -> quoted.append('\\').append(letter);
        case '\n' -> quoted.append("\\n");
        case '\r' -> quoted.append("\\r");
        case '\t' -> quoted.append("\\t");
        // Go escapes these, so that its JSON can be embedded in HTML.
        case '<', '>', '&', '\u2028', '\u2029' -> escape(quoted, letter);
        default -> {
          if (letter < FIRST_PRINTABLE) {
            escape(quoted, letter);
          } else {
            quoted.append(letter);
          }
        }
      }
    }
    return quoted.append('"').toString();
  }

  private static void escape(StringBuilder out, char letter) {
    out.append("\\u");
    for (int shift = 12; shift >= 0; shift -= 4) {
      out.append(Character.forDigit(letter >> shift & 0xf, HEX));
    }
  }
}
