package dev.keelson.cli.transfer;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import com.google.protobuf.ByteString;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.undo.KeyImport;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads a JSON file in UTF-8 or UTF-16 token by token, with errors that name the line. */
final class JsonInput {
  private static final Pattern POSITION = Pattern.compile(" at line (\\d+) column (\\d+)");

  /** Stands for invalid bytes. Valid text never has an unpaired surrogate. */
  private static final String INVALID = String.valueOf(Character.MIN_LOW_SURROGATE);

  private final String name;
  private final JsonReader json;

  JsonInput(String name, InputStream stream) throws IOException {
    var in = new BufferedInputStream(stream);
    var decoder =
        charset(in).newDecoder().onMalformedInput(CodingErrorAction.REPLACE).replaceWith(INVALID);
    this.name = name;
    this.json = new JsonReader(new InputStreamReader(in, decoder)); // skips a byte order mark
    json.setStrictness(Strictness.STRICT);
  }

  /** Windows PowerShell redirects output as UTF-16. */
  private static Charset charset(BufferedInputStream in) throws IOException {
    in.mark(2);
    int first = in.read();
    int second = in.read();
    in.reset();
    if (first == 0xff || (first > 0 && second == 0)) {
      return StandardCharsets.UTF_16LE;
    }
    return first == 0xfe || first == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
  }

  /** Reads the fields of an object, or the elements of an array. */
  @FunctionalInterface
  interface Reader<T> {
    void read(T name) throws IOException, CtlException;
  }

  JsonToken peek() throws IOException {
    return json.peek();
  }

  /** Returns the names of the fields. */
  Set<String> object(String what, Reader<String> fields) throws IOException, CtlException {
    expect(JsonToken.BEGIN_OBJECT, what + " must be an object");
    json.beginObject();
    var names = new HashSet<String>();
    while (json.hasNext()) {
      String field = json.nextName();
      if (!names.add(field.replace("_base64", ""))) {
        throw invalid(what + " has \"" + Escaped.line(field) + "\" twice");
      }
      fields.read(field);
    }
    json.endObject();
    return names;
  }

  /** The reader gets the line on which each element starts. */
  void array(String what, Reader<Long> elements) throws IOException, CtlException {
    expect(JsonToken.BEGIN_ARRAY, what + " must be a list");
    json.beginArray();
    while (json.hasNext()) {
      elements.read(line());
    }
    json.endArray();
  }

  ByteString text(String field) throws IOException, CtlException {
    expect(JsonToken.STRING, "\"" + field + "\" must be a string in double quotes");
    String text = json.nextString();
    ByteString bytes = ByteString.copyFromUtf8(text);
    if (!bytes.toStringUtf8().equals(text)) {
      throw invalid("\"" + field + "\" is not valid Unicode. Save the file as UTF-8");
    }
    return bytes;
  }

  /** The decoder accepts many plain words, so the text must be exactly what an encoder writes. */
  ByteString base64(String field) throws IOException, CtlException {
    byte[] text = text(field).toByteArray();
    try {
      byte[] bytes = Base64.getDecoder().decode(text);
      if (Arrays.equals(Base64.getEncoder().encode(bytes), text)) {
        return ByteString.copyFrom(bytes);
      }
    } catch (IllegalArgumentException e) {
      throw notBase64(field);
    }
    throw notBase64(field);
  }

  private CtlException notBase64(String field) {
    return invalid("\"" + field + "\" is not valid Base64 with padding");
  }

  /** The digits of a whole number, which may be in quotes. */
  String digits(String field) throws IOException, CtlException {
    String text = peek() == JsonToken.NUMBER || peek() == JsonToken.STRING ? json.nextString() : "";
    if (!text.matches("-?\\d{1,20}")) {
      throw invalid("\"" + field + "\" must be a whole number");
    }
    return text;
  }

  /** Reads a value and drops it. Gson does not validate the strings that it skips. */
  void skip() throws IOException {
    try {
      var _ = JsonParser.parseReader(json);
    } catch (JsonParseException e) {
      throw e.getCause() instanceof IOException cause ? cause : new MalformedJsonException(e);
    }
  }

  void expect(JsonToken token, String otherwise) throws IOException, CtlException {
    if (json.peek() != token) {
      throw invalid(otherwise);
    }
  }

  private long line() {
    var position = POSITION.matcher(json.toString());
    return position.find() ? Long.parseLong(position.group(1)) : 1;
  }

  CtlException invalid(String problem) {
    return invalid(line(), problem);
  }

  CtlException invalid(long line, String problem) {
    return KeyImport.invalid(name, line, problem);
  }

  /** The error for text that is not JSON. */
  CtlException malformed(IOException failure) {
    if (failure instanceof EOFException) {
      return invalid("the file ends too early, so it is empty or incomplete");
    }
    var position = POSITION.matcher(String.valueOf(failure.getMessage()));
    return invalid(
        "invalid JSON"
            + (position.find() ? " near column " + position.group(2) : "")
            + ". Check the commas, quotes and backslashes, and whether the file is complete");
  }
}
