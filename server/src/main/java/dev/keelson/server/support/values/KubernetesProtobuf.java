package dev.keelson.server.support.values;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.keelson.server.support.values.KubernetesSchema.Field;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;

/** Converts a Kubernetes object from its stored protobuf encoding to the JSON of its API. */
final class KubernetesProtobuf {
  private static final ByteString MAGIC = ByteString.copyFromUtf8("k8s\0");
  private static final DateTimeFormatter MICROSECONDS =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSX").withZone(ZoneOffset.UTC);

  private final DecodeBudget budget = new DecodeBudget();

  private KubernetesProtobuf() {}

  static boolean resembles(ByteString value) {
    return value.startsWith(MAGIC);
  }

  static JsonObject parse(ByteString value) throws UndecodableException {
    try {
      var envelope = value.substring(MAGIC.size());
      var typeMeta = bytes(envelope, 1);
      String apiVersion = bytes(typeMeta, 1).toStringUtf8();
      String kind = bytes(typeMeta, 2).toStringUtf8();
      String type = KubernetesSchema.typeOf(apiVersion, kind);
      var object = new KubernetesProtobuf().message(type, bytes(envelope, 2), 0);
      object.addProperty("apiVersion", apiVersion);
      object.addProperty("kind", kind);
      return object;
    } catch (UndecodableException e) {
      throw e;
    } catch (IOException | DateTimeException | ArithmeticException e) {
      throw new UndecodableException("it is not valid Kubernetes protobuf");
    }
  }

  private JsonObject message(String type, ByteString encoded, int depth) throws IOException {
    var fields = KubernetesSchema.fields(type);
    var object = new JsonObject();
    var in = input(encoded);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      budget.chargeElement(depth);
      int number = WireFormat.getTagFieldNumber(tag);
      var field = fields.get(number);
      if (field == null) {
        unknown(object, number, in, tag);
      } else if (WireFormat.getTagWireType(tag) != wireType(field)) {
        throw new UndecodableException("field " + number + " of " + type + " has another type");
      } else {
        add(object, field, in, depth + 1);
      }
    }
    for (var field : fields.values()) {
      if (field.required() && !object.has(field.name())) {
        budget.chargeElement(depth);
        object.add(field.name(), JsonNull.INSTANCE);
      }
    }
    return object;
  }

  private static int wireType(Field field) {
    boolean varint = field.type().equals("int") || field.type().equals("bool");
    return varint && field.shape() != KubernetesSchema.Shape.MAP
        ? WireFormat.WIRETYPE_VARINT
        : WireFormat.WIRETYPE_LENGTH_DELIMITED;
  }

  private void add(JsonObject object, Field field, CodedInputStream in, int depth)
      throws IOException {
    switch (field.shape()) {
      case LIST -> list(object, field.name()).add(read(field.type(), in, depth));
      case MAP -> {
        var entry = in.readBytes();
        var value = find(entry, 2);
        object.asMap().putIfAbsent(field.name(), new JsonObject());
        object
            .getAsJsonObject(field.name())
            .add(
                bytes(entry, 1).toStringUtf8(),
                value.isAtEnd() ? new JsonPrimitive("") : read(field.type(), value, depth));
      }
      case SINGLE -> {
        var value = read(field.type(), in, depth);
        if (field.name().isEmpty() && value instanceof JsonObject inlined) {
          object.asMap().putAll(inlined.asMap());
        } else if (!field.omitsZero() || !isZero(value)) {
          object.add(field.name(), value);
        }
      }
    }
  }

  private JsonElement read(String type, CodedInputStream in, int depth) throws IOException {
    return switch (type) {
      case "int" -> new JsonPrimitive(in.readInt64());
      case "bool" -> new JsonPrimitive(in.readBool());
      default -> convert(type, in.readBytes(), depth);
    };
  }

  /** Handles the types whose JSON is not an object of their fields. */
  private JsonElement convert(String type, ByteString encoded, int depth) throws IOException {
    return switch (type) {
      case "string" -> new JsonPrimitive(encoded.toStringUtf8());
      case "bytes" -> base64(encoded);
      case "resource.Quantity" -> new JsonPrimitive(bytes(encoded, 1).toStringUtf8());
      case "intstr.IntOrString" ->
          number(encoded, 1) == 0
              ? new JsonPrimitive(number(encoded, 2))
              : new JsonPrimitive(bytes(encoded, 3).toStringUtf8());
      case "meta.v1.Time" -> time(encoded, DateTimeFormatter.ISO_INSTANT, 0);
      case "meta.v1.MicroTime" -> time(encoded, MICROSECONDS, number(encoded, 2));
      case "meta.v1.Duration" -> new JsonPrimitive(duration(number(encoded, 1)));
      case "meta.v1.FieldsV1", "runtime.RawExtension" -> embedded(bytes(encoded, 1), depth);
      default -> {
        var object = message(type, encoded, depth);
        // A Go slice type is a message with one nameless list.
        yield object.has("") ? object.get("") : object;
      }
    };
  }

  private JsonElement embedded(ByteString raw, int depth) throws UndecodableException {
    if (JsonValues.resembles(raw)) {
      return JsonValues.parse(raw, budget, depth);
    }
    if (CborValues.isSelfDescribed(raw)) {
      return CborValues.parse(raw, budget, depth);
    }
    return raw.isEmpty() ? JsonNull.INSTANCE : base64(raw);
  }

  /** A field from a newer Kubernetes, or of a type that the schema lacks. */
  private static void unknown(JsonObject object, int number, CodedInputStream in, int tag)
      throws IOException {
    var value =
        switch (WireFormat.getTagWireType(tag)) {
          case WireFormat.WIRETYPE_VARINT -> new JsonPrimitive(in.readInt64());
          case WireFormat.WIRETYPE_FIXED32 -> new JsonPrimitive(in.readFixed32());
          case WireFormat.WIRETYPE_FIXED64 -> new JsonPrimitive(in.readFixed64());
          case WireFormat.WIRETYPE_LENGTH_DELIMITED -> {
            var bytes = in.readBytes();
            yield bytes.isValidUtf8() ? new JsonPrimitive(bytes.toStringUtf8()) : base64(bytes);
          }
          default -> throw new IOException("unsupported wire type");
        };
    list(object, "(field " + number + ")").add(value);
  }

  private static JsonArray list(JsonObject object, String name) {
    object.asMap().putIfAbsent(name, new JsonArray());
    return object.getAsJsonArray(name);
  }

  private static boolean isZero(JsonElement value) {
    if (value instanceof JsonPrimitive primitive) {
      return primitive.getAsString().equals(zeroOf(primitive));
    }
    return value.isJsonNull() || (value instanceof JsonObject object && object.isEmpty());
  }

  private static String zeroOf(JsonPrimitive value) {
    if (value.isString()) {
      return "";
    }
    return value.isNumber() ? "0" : "false";
  }

  private static JsonElement time(ByteString encoded, DateTimeFormatter format, long nanos)
      throws IOException {
    return encoded.isEmpty()
        ? JsonNull.INSTANCE
        : new JsonPrimitive(format.format(Instant.ofEpochSecond(number(encoded, 1), nanos)));
  }

  /** As Go prints durations of a second or more. */
  private static String duration(long nanos) {
    var time = Duration.ofNanos(nanos).abs();
    var seconds = BigDecimal.valueOf(time.toNanos() % 60_000_000_000L, 9).stripTrailingZeros();
    return (nanos < 0 ? "-" : "")
        + (time.toHours() > 0 ? time.toHours() + "h" : "")
        + (time.toMinutes() > 0 ? time.toMinutesPart() + "m" : "")
        + seconds.toPlainString()
        + "s";
  }

  private static JsonPrimitive base64(ByteString bytes) {
    return new JsonPrimitive(Base64.getEncoder().encodeToString(bytes.toByteArray()));
  }

  private static ByteString bytes(ByteString message, int number) throws IOException {
    var in = find(message, number);
    return in.isAtEnd() ? ByteString.EMPTY : in.readBytes();
  }

  private static long number(ByteString message, int number) throws IOException {
    var in = find(message, number);
    return in.isAtEnd() ? 0 : in.readInt64();
  }

  /** Returns a stream at the field's value, or at its end if the field is absent. */
  private static CodedInputStream find(ByteString message, int number) throws IOException {
    var in = input(message);
    int tag = in.readTag();
    while (tag != 0 && WireFormat.getTagFieldNumber(tag) != number) {
      in.skipField(tag);
      tag = in.readTag();
    }
    return in;
  }

  private static CodedInputStream input(ByteString message) {
    var in = message.newCodedInput();
    in.enableAliasing(true);
    return in;
  }
}
