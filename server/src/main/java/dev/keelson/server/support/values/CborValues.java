package dev.keelson.server.support.values;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Base64;

/** Parses CBOR (RFC 8949) within a budget. */
final class CborValues {
  /** The tag with which Kubernetes starts every CBOR value. */
  private static final ByteString SELF_DESCRIBED = ByteString.fromHex("d9d9f7");

  private static final int BYTES = 2;
  private static final int ARRAY = 4;
  private static final int MAP = 5;
  private static final int INDEFINITE = 31;
  private static final long TAG_BASE64 = 22;

  private final ByteBuffer input;
  private final DecodeBudget budget;

  private CborValues(ByteString value, DecodeBudget budget) {
    this.input = value.asReadOnlyByteBuffer();
    this.budget = budget;
  }

  static boolean isSelfDescribed(ByteString value) {
    return value.startsWith(SELF_DESCRIBED);
  }

  /** Whether the value starts like a CBOR document. No UTF-8 text does. */
  static boolean resembles(ByteString value) {
    int type = value.isEmpty() ? 0 : (value.byteAt(0) & 0xff) >> 5;
    return isSelfDescribed(value) || type == ARRAY || type == MAP;
  }

  static JsonElement parse(ByteString value, DecodeBudget budget, int depth)
      throws UndecodableException {
    var parser = new CborValues(value, budget);
    try {
      var element = parser.read(depth, false);
      if (parser.input.hasRemaining()) {
        throw malformed();
      }
      return element;
    } catch (BufferUnderflowException e) {
      throw malformed();
    }
  }

  private JsonElement read(int depth, boolean base64) throws UndecodableException {
    budget.chargeElement(depth);
    int head = input.get() & 0xff;
    int type = head >> 5;
    int size = head & 31;
    boolean indefinite = size == INDEFINITE && type >= BYTES && type <= MAP;
    long argument = indefinite ? 0 : argument(size);
    return switch (type) {
      case 0 -> new JsonPrimitive(unsigned(argument));
      case 1 -> new JsonPrimitive(unsigned(argument).not());
      case BYTES, 3 -> string(indefinite ? chunks(depth) : bytes(argument), base64);
      case ARRAY -> {
        var array = new JsonArray();
        for (long i = 0; hasItem(indefinite, i, argument); i++) {
          array.add(read(depth + 1, false));
        }
        yield array;
      }
      case MAP -> {
        var object = new JsonObject();
        for (long i = 0; hasItem(indefinite, i, argument); i++) {
          if (!(read(depth + 1, false) instanceof JsonPrimitive name)) {
            throw malformed();
          }
          object.add(name.getAsString(), read(depth + 1, false));
        }
        yield object;
      }
      case 6 -> read(depth + 1, argument == TAG_BASE64);
      default -> simple(size, argument);
    };
  }

  private long argument(int size) throws UndecodableException {
    return switch (size) {
      case 24 -> Byte.toUnsignedLong(input.get());
      case 25 -> Short.toUnsignedLong(input.getShort());
      case 26 -> Integer.toUnsignedLong(input.getInt());
      case 27 -> input.getLong();
      case 28, 29, 30, INDEFINITE -> throw malformed();
      default -> size;
    };
  }

  private boolean hasItem(boolean indefinite, long index, long count) {
    if (!indefinite) {
      return Long.compareUnsigned(index, count) < 0;
    }
    if (input.mark().get() == -1) {
      return false;
    }
    input.reset();
    return true;
  }

  private ByteString chunks(int depth) throws UndecodableException {
    var all = ByteString.EMPTY;
    while (hasItem(true, 0, 0)) {
      budget.chargeElement(depth);
      all = all.concat(bytes(argument(input.get() & 31)));
    }
    return all;
  }

  private ByteString bytes(long length) throws UndecodableException {
    if (length < 0 || length > input.remaining()) {
      throw malformed();
    }
    return ByteString.copyFrom(input, (int) length);
  }

  /** Kubernetes stores text as byte strings, and marks binary data with a tag. */
  private static JsonPrimitive string(ByteString bytes, boolean base64) {
    return new JsonPrimitive(
        base64 || !bytes.isValidUtf8()
            ? Base64.getEncoder().encodeToString(bytes.toByteArray())
            : bytes.toStringUtf8());
  }

  private static JsonElement simple(int size, long bits) throws UndecodableException {
    return switch (size) {
      case 20, 21 -> new JsonPrimitive(size == 21);
      case 22, 23 -> JsonNull.INSTANCE;
      case 25 -> new JsonPrimitive(Float.float16ToFloat((short) bits));
      case 26 -> new JsonPrimitive(Float.intBitsToFloat((int) bits));
      case 27 -> new JsonPrimitive(Double.longBitsToDouble(bits));
      default -> throw malformed();
    };
  }

  private static BigInteger unsigned(long bits) {
    return new BigInteger(Long.toUnsignedString(bits));
  }

  private static UndecodableException malformed() {
    return new UndecodableException("it is not valid CBOR");
  }
}
