package dev.keelson.server.api.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.math.BigDecimal;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** Reads and prints messages. Thread-safe. */
final class JsonMessages {
  /** As deep as the wire's reader goes, counted in braces and brackets. */
  private static final int MAX_DEPTH = 1_000;

  /** What a value of a request takes as part of a DynamicMessage. */
  private static final int VALUE_BYTES = 256;

  private static final Pattern PLACE = Pattern.compile(" at line (\\d+) column (\\d+)");

  private static final Pattern NUMBER = Pattern.compile("-?\\d+");

  /** No number of a message has more digits, however it is written. */
  private static final int MAX_DIGITS = 40;

  private final JsonFormat.Printer printer =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
  private final Map<Descriptor, Map<String, FieldDescriptor>> fields = new ConcurrentHashMap<>();

  /** One line of JSON. */
  String print(MessageOrBuilder message) {
    try {
      return printer.print(message);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("only messages of type Any can fail to print", e);
    }
  }

  /** Estimates the memory of the objects that {@link #read} builds from this text. */
  static long objectBytes(byte[] text) {
    long values = 0;
    for (byte next : text) {
      if (next == '{' || next == ',') {
        values++;
      }
    }
    return values * VALUE_BYTES;
  }

  /**
   * Reads the first JSON object of a text into a message, whatever comes after it; text that is
   * empty leaves the message as it is.
   *
   * @throws JsonException if the text begins with anything else
   */
  void read(byte[] text, Message.Builder into) throws JsonException {
    int start = ByteOrderMark.isAtStartOf(text) ? ByteOrderMark.LENGTH : 0;
    while (start < text.length && isSpace(text[start])) {
      start++;
    }
    if (start == text.length) {
      return;
    }
    if (text[start] != '{' || (start + 1 < text.length && text[start + 1] == 0)) {
      throw notAnObject(text[start]);
    }
    var decoder =
        UTF_8
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPORT)
            .onUnmappableCharacter(CodingErrorAction.REPORT);
    var bytes = new ByteArrayInputStream(text, start, text.length - start);
    try (var in = new JsonReader(new InputStreamReader(bytes, decoder))) {
      in.setStrictness(Strictness.STRICT);
      in.setNestingLimit(MAX_DEPTH);
      readMessage(in, into);
    } catch (CharacterCodingException e) {
      throw new JsonException("the request is not valid UTF-8", e);
    } catch (EOFException e) {
      throw new JsonException("the JSON object is incomplete", e);
    } catch (IOException | IllegalStateException | NumberFormatException e) {
      throw new JsonException("invalid JSON" + placeIn(e), e);
    }
  }

  /** What JSON takes for space between its parts. */
  static boolean isSpace(byte value) {
    return value == ' ' || value == '\n' || value == '\r' || value == '\t';
  }

  /** Why a text whose first byte is this, or is followed by a zero, is no request. */
  static JsonException notAnObject(byte first) {
    // Windows PowerShell writes files as UTF-16, with a mark of ff fe.
    boolean utf16 = first == (byte) 0xff || first == (byte) 0xfe || first == 0 || first == '{';
    return new JsonException(
        utf16
            ? "the request is encoded as UTF-16; send JSON as UTF-8"
            : "the request must be a JSON object: {...}");
  }

  /** Gson knows where it stopped, to a letter; the rest of what it says is for programmers. */
  private static String placeIn(Exception e) {
    var place = PLACE.matcher(String.valueOf(e.getMessage()));
    return place.find() ? " near line " + place.group(1) + ", column " + place.group(2) : "";
  }

  private void readMessage(JsonReader in, Message.Builder into) throws IOException, JsonException {
    var byName = fields.computeIfAbsent(into.getDescriptorForType(), JsonMessages::names);
    var seen = new HashSet<FieldDescriptor>();
    in.beginObject();
    while (in.hasNext()) {
      var name = in.nextName();
      var field = byName.get(name);
      if (field == null) {
        in.skipValue();
        continue;
      }
      if (!seen.add(field)) {
        throw new JsonException("duplicate field \"" + name + "\"");
      }
      if (in.peek() == JsonToken.NULL) {
        in.nextNull();
        continue;
      }
      var oneof = field.getRealContainingOneof();
      if (oneof != null && into.hasOneof(oneof)) {
        throw new JsonException("oneof " + oneof.getName() + " is already set");
      }
      readField(in, into, field);
    }
    in.endObject();
  }

  private static Map<String, FieldDescriptor> names(Descriptor descriptor) {
    var names = new HashMap<String, FieldDescriptor>();
    for (var field : descriptor.getFields()) {
      names.put(field.getJsonName(), field);
      names.put(field.getName(), field);
    }
    return Map.copyOf(names);
  }

  private void readField(JsonReader in, Message.Builder into, FieldDescriptor field)
      throws IOException, JsonException {
    if (!field.isRepeated()) {
      var value = readValue(in, into, field);
      if (value.isPresent()) {
        into.setField(field, value.get());
      }
      return;
    }
    if (in.peek() != JsonToken.BEGIN_ARRAY) {
      throw new JsonException("field " + field.getName() + " must be an array");
    }
    in.beginArray();
    while (in.hasNext()) {
      var value = readValue(in, into, field);
      if (value.isPresent()) {
        into.addRepeatedField(field, value.get());
      }
    }
    in.endArray();
  }

  /** Empty for the name of an enum's value that does not exist (GW5). */
  private Optional<Object> readValue(JsonReader in, Message.Builder into, FieldDescriptor field)
      throws IOException, JsonException {
    return switch (field.getJavaType()) {
      case MESSAGE -> {
        expect(in, JsonToken.BEGIN_OBJECT, field);
        var inner = into.newBuilderForField(field);
        readMessage(in, inner);
        yield Optional.of(inner.build());
      }
      case STRING -> Optional.of(text(in, field));
      case BYTE_STRING -> Optional.of(bytes(text(in, field), field));
      case BOOLEAN -> {
        expect(in, JsonToken.BOOLEAN, field);
        yield Optional.of(in.nextBoolean());
      }
      case INT -> Optional.of((int) integer(in, field, 32));
      case LONG -> Optional.of(integer(in, field, 64));
      case ENUM -> enumValue(in, field);
      case FLOAT -> Optional.of((float) in.nextDouble());
      case DOUBLE -> Optional.of(in.nextDouble());
    };
  }

  private static Optional<Object> enumValue(JsonReader in, FieldDescriptor field)
      throws IOException, JsonException {
    boolean quoted = in.peek() == JsonToken.STRING;
    if (!quoted) {
      expect(in, JsonToken.NUMBER, field);
    }
    var text = in.nextString();
    if (!quoted || NUMBER.matcher(text).matches()) {
      int number = (int) integer(text, field, 32);
      return Optional.of(field.getEnumType().findValueByNumberCreatingIfUnknown(number));
    }
    var name = text.toUpperCase(Locale.ROOT);
    return Optional.ofNullable(field.getEnumType().findValueByName(name));
  }

  private static String text(JsonReader in, FieldDescriptor field)
      throws IOException, JsonException {
    expect(in, JsonToken.STRING, field);
    return in.nextString();
  }

  private static void expect(JsonReader in, JsonToken token, FieldDescriptor field)
      throws IOException, JsonException {
    if (in.peek() != token) {
      throw invalid(field);
    }
  }

  private static ByteString bytes(String text, FieldDescriptor field) throws JsonException {
    var standard = text.indexOf('-') < 0 && text.indexOf('_') < 0;
    try {
      var decoder = standard ? Base64.getDecoder() : Base64.getUrlDecoder();
      return ByteString.copyFrom(decoder.decode(withoutLineEnds(text)));
    } catch (IllegalArgumentException e) {
      throw new JsonException(expectation(field), e);
    }
  }

  /** The command base64 wraps its lines. */
  private static String withoutLineEnds(String text) {
    return text.indexOf('\n') < 0 && text.indexOf('\r') < 0
        ? text
        : text.replace("\n", "").replace("\r", "");
  }

  private static long integer(JsonReader in, FieldDescriptor field, int bits)
      throws IOException, JsonException {
    if (in.peek() != JsonToken.NUMBER && in.peek() != JsonToken.STRING) {
      throw invalid(field);
    }
    return integer(in.nextString(), field, bits);
  }

  private static long integer(String text, FieldDescriptor field, int bits) throws JsonException {
    if (text.length() > MAX_DIGITS) {
      throw invalid(field);
    }
    try {
      var number = new BigDecimal(text);
      if (Math.abs((long) number.precision() - number.scale()) > MAX_DIGITS) {
        throw invalid(field); // 1e999999999 is small to write and large to hold
      }
      var value = number.toBigIntegerExact();
      boolean unsigned =
          switch (field.getType()) {
            case UINT32, UINT64, FIXED32, FIXED64 -> true;
            default -> false;
          };
      boolean fits =
          unsigned ? value.signum() >= 0 && value.bitLength() <= bits : value.bitLength() < bits;
      if (!fits) {
        throw invalid(field);
      }
      return value.longValue();
    } catch (ArithmeticException | NumberFormatException e) {
      throw new JsonException(expectation(field), e);
    }
  }

  private static JsonException invalid(FieldDescriptor field) {
    return new JsonException(expectation(field));
  }

  private static String expectation(FieldDescriptor field) {
    var takes =
        switch (field.getJavaType()) {
          case MESSAGE -> "an object: {...}";
          case STRING -> "a string";
          case BYTE_STRING -> "a base64 string, such as \"Zm9v\" for foo";
          case BOOLEAN -> "true or false, without quotes";
          case INT, LONG -> "an integer within the range of its type";
          case ENUM -> "an enum name in quotes or a number";
          case FLOAT, DOUBLE -> "a number";
        };
    return "field " + field.getName() + " must be " + takes;
  }
}
