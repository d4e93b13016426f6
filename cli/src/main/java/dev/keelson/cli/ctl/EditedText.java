package dev.keelson.cli.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.StringReader;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Checks a file that an editor has saved, and removes what the editor has added to the text. */
final class EditedText {
  private static final String BYTE_ORDER_MARK = Character.toString(0xfeff);
  private static final Pattern POSITION = Pattern.compile(" at line (\\d+) column (\\d+)");

  private EditedText() {}

  /** Whether the file is UTF-8 without zero bytes. */
  static boolean isText(ByteString file) {
    return file.isValidUtf8() && file.toStringUtf8().indexOf(0) < 0;
  }

  /** Returns why the file cannot be saved; empty if it can. */
  static Optional<String> problem(ByteString before, ByteString file) {
    int invalid =
        Arrays.mismatch(file.toByteArray(), file.toStringUtf8().replace('\0', ' ').getBytes(UTF_8));
    if (invalid >= 0) {
      long line =
          1
              + file.substring(0, invalid)
                  .toStringUtf8()
                  .chars()
                  .filter(letter -> letter == '\n')
                  .count();
      return Optional.of(
          "line " + line + " of your text is not valid UTF-8 text. Save the file as UTF-8");
    }
    return isJson(before)
        ? jsonError(file)
            .map(position -> "the value was JSON and your text is not valid JSON" + position)
        : Optional.empty();
  }

  /** Returns the value for a file that is text. */
  static ByteString value(ByteString stored, ByteString file, Consumer<String> removed) {
    String before = stored.toStringUtf8();
    String text = file.toStringUtf8();
    if (text.startsWith(BYTE_ORDER_MARK) && !before.startsWith(BYTE_ORDER_MARK)) {
      removed.accept("the byte order mark");
      text = text.substring(1);
    }
    if (before.contains("\n")
        && !before.contains("\r")
        && text.contains("\r\n")
        && !text.replace("\r\n", "").contains("\n")) {
      removed.accept("the carriage return of each line");
      text = text.replace("\r\n", "\n");
    }
    if (text.endsWith("\n") && !before.endsWith("\n")) {
      removed.accept("the final line feed");
      text =
          text.substring(
              0, text.length() - (text.endsWith("\r\n") && !before.endsWith("\r") ? 2 : 1));
    }
    return ByteString.copyFromUtf8(text);
  }

  /** Whether the value is a JSON object or array. */
  static boolean isJson(ByteString value) {
    return jsonError(value).isEmpty();
  }

  private static Optional<String> jsonError(ByteString value) {
    try (var json = new JsonReader(new StringReader(value.toStringUtf8()))) {
      json.setStrictness(Strictness.STRICT);
      boolean structured =
          json.peek() == JsonToken.BEGIN_OBJECT || json.peek() == JsonToken.BEGIN_ARRAY;
      // Skipping the whole value would accept a line break in a string.
      var _ = JsonParser.parseReader(json);
      var _ = json.peek(); // fails if text follows
      return structured ? Optional.empty() : Optional.of(" with an object or array");
    } catch (IOException | JsonParseException e) {
      var position = POSITION.matcher(String.valueOf(e.getMessage()));
      return Optional.of(
          position.find()
              ? " near line " + position.group(1) + ", column " + position.group(2)
              : "");
    }
  }
}
