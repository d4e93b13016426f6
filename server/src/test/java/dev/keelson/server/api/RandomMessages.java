package dev.keelson.server.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import java.util.List;
import java.util.Random;

/**
 * Messages of any type, filled by chance from few small values and the extremes: keys meet, and
 * every combination of fields comes about, also those that no client library makes.
 */
final class RandomMessages {
  private static final List<ByteString> BYTES =
      List.of(
          ByteString.copyFrom(new byte[1]),
          ByteString.copyFromUtf8("a"),
          ByteString.copyFromUtf8("b"),
          ByteString.copyFromUtf8("c"),
          ByteString.copyFrom(new byte[] {(byte) 0xff, (byte) 0xff}));

  private static final long[] NUMBERS = {
    0, 1, 2, 3, 10, 100, -1, -2, 1_000_000, Integer.MAX_VALUE, Long.MAX_VALUE, Long.MIN_VALUE
  };

  private static final int MAX_DEPTH = 6;

  private final Random random;

  RandomMessages(Random random) {
    this.random = random;
  }

  DynamicMessage next(Descriptor type) {
    return next(type, 0);
  }

  private DynamicMessage next(Descriptor type, int depth) {
    var message = DynamicMessage.newBuilder(type);
    for (var field : type.getFields()) {
      boolean isKey = field.getName().equals("key"); // without one most requests end early
      if (random.nextInt(isKey ? 50 : 3) == 0) {
        continue; // as it is by default
      }
      if (field.isRepeated()) {
        for (int i = random.nextInt(4); i > 0 && isWithin(field, depth); i--) {
          message.addRepeatedField(field, value(field, depth));
        }
      } else if (isWithin(field, depth)) {
        message.setField(field, value(field, depth)); // of a union the last one counts
      }
    }
    return message.build();
  }

  private static boolean isWithin(FieldDescriptor field, int depth) {
    return field.getJavaType() != FieldDescriptor.JavaType.MESSAGE || depth < MAX_DEPTH;
  }

  private Object value(FieldDescriptor field, int depth) {
    return switch (field.getJavaType()) {
      case BOOLEAN -> random.nextBoolean();
      case BYTE_STRING -> BYTES.get(random.nextInt(BYTES.size()));
      case STRING -> BYTES.get(1 + random.nextInt(3)).toStringUtf8();
      case INT -> (int) number();
      case LONG -> number();
      case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(6));
      case MESSAGE -> next(field.getMessageType(), depth + 1);
      case DOUBLE, FLOAT -> throw new IllegalArgumentException(field.getFullName());
    };
  }

  private long number() {
    return random.nextInt(4) == 0 ? random.nextInt(500) : NUMBERS[random.nextInt(NUMBERS.length)];
  }
}
