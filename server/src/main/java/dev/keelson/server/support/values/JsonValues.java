package dev.keelson.server.support.values;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

/** Parses strict JSON within a budget. */
final class JsonValues {
  private JsonValues() {}

  /** Whether the value starts like a JSON object or array. */
  static boolean resembles(ByteString value) {
    for (int i = 0; i < value.size(); i++) {
      byte next = value.byteAt(i);
      if (!Character.isWhitespace(next)) {
        return next == '{' || next == '[';
      }
    }
    return false;
  }

  static JsonElement parse(ByteString value, DecodeBudget budget, int depth)
      throws UndecodableException {
    var reader = new JsonReader(new InputStreamReader(value.newInput(), StandardCharsets.UTF_8));
    reader.setStrictness(Strictness.STRICT);
    try {
      var element = read(reader, budget, depth);
      if (value.isValidUtf8() && reader.peek() == JsonToken.END_DOCUMENT) {
        return element;
      }
    } catch (UndecodableException e) {
      throw e;
    } catch (IOException | JsonParseException e) {
      // Gson's message quotes names from the value, which may be masked.
    }
    throw new UndecodableException("it is not valid JSON");
  }

  private static JsonElement read(JsonReader reader, DecodeBudget budget, int depth)
      throws IOException {
    budget.chargeElement(depth);
    if (reader.peek() == JsonToken.BEGIN_ARRAY) {
      var array = new JsonArray();
      reader.beginArray();
      while (reader.hasNext()) {
        array.add(read(reader, budget, depth + 1));
      }
      reader.endArray();
      return array;
    }
    if (reader.peek() == JsonToken.BEGIN_OBJECT) {
      var object = new JsonObject();
      reader.beginObject();
      while (reader.hasNext()) {
        String name = reader.nextName();
        if (object.has(name)) {
          throw new UndecodableException("an object has two fields with the same name");
        }
        object.add(name, read(reader, budget, depth + 1));
      }
      reader.endObject();
      return object;
    }
    return JsonParser.parseReader(reader);
  }
}
