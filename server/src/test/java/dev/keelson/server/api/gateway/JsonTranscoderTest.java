package dev.keelson.server.api.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import dev.keelson.server.api.port.TestPort;
import dev.keelson.testing.Seeds;
import dev.keelson.testing.Tier;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("safety")
class JsonTranscoderTest {
  private static final List<String> TEXTS = List.of("", "a", "<a b='c'>&=\"\\\n\0", "é\u2028😀");
  private static final long[] NUMBERS = {0, 1, 300, -1, Long.MAX_VALUE, Long.MIN_VALUE};

  private final long seed = Seeds.one(JsonTranscoderTest.class);
  private final Random random = new Random(seed);

  @Test
  @Tag("MEM-stream")
  void everyResponseOfTheGatewayPrintsAsProtobufPrintsItWhereverItIsCut() {
    var json = new JsonMessages();
    for (var type : responseTypes()) {
      for (int i = 0; i < Tier.choose(20, 200); i++) {
        var message = message(type, 5);

        assertThat(transcoded(message))
            .as("seed %d: %s", seed, type.getFullName())
            .isEqualTo(json.print(message));
      }
    }
  }

  private static List<Descriptor> responseTypes() {
    try (var port = TestPort.start()) {
      return port.services().methods().stream()
          .filter(method -> !method.paths().isEmpty())
          .map(method -> (ProtoMethodDescriptorSupplier) method.descriptor().getSchemaDescriptor())
          .map(schema -> schema.getMethodDescriptor().getOutputType())
          .toList();
    }
  }

  private String transcoded(DynamicMessage message) {
    byte[] wire = message.toByteArray();
    var out = Unpooled.buffer();
    var transcoder = new JsonTranscoder(message.getDescriptorForType(), out);
    for (int from = 0; from < wire.length; ) {
      int to = Math.min(wire.length, from + random.nextInt(12));
      transcoder.print(wire, from, to, out);
      from = to;
    }
    transcoder.end(out);
    return out.toString(UTF_8);
  }

  private DynamicMessage message(Descriptor type, int depth) {
    var message = DynamicMessage.newBuilder(type);
    for (var field : type.getFields()) {
      for (int i = depth == 0 ? 0 : random.nextInt(3); i > 0; i--) {
        if (field.isRepeated()) {
          message.addRepeatedField(field, value(field, depth));
        } else {
          message.setField(field, value(field, depth));
        }
      }
    }
    return message.build();
  }

  private Object value(FieldDescriptor field, int depth) {
    long number = NUMBERS[random.nextInt(NUMBERS.length)];
    return switch (field.getJavaType()) {
      case MESSAGE -> message(field.getMessageType(), depth - 1);
      case STRING -> TEXTS.get(random.nextInt(TEXTS.size()));
      case BYTE_STRING -> {
        byte[] bytes = new byte[random.nextInt(20)];
        random.nextBytes(bytes);
        yield ByteString.copyFrom(bytes);
      }
      case BOOLEAN -> random.nextBoolean();
      case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(4));
      case INT -> Integer.valueOf((int) number);
      case LONG -> Long.valueOf(number);
      case FLOAT -> Float.valueOf(1.5f);
      case DOUBLE -> Double.valueOf(1.5);
    };
  }
}
