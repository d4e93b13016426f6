package dev.keelson.server.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.testing.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("safety")
class MessageReaderTest {
  private static final int MAX = 20_000;
  private static final int PREFIX_BYTES = 5;

  private final MessageReader reader = new MessageReader();

  static LongStream seeds() {
    return Seeds.of(MessageReaderTest.class, 200);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("MEM-bound")
  void findsTheMessagesWhereverFramesCutThem(long seed) {
    var random = new Random(seed);
    var stream = Unpooled.buffer();
    List<byte[]> sent = new ArrayList<>();
    for (int i = 1 + random.nextInt(10); i > 0; i--) {
      byte[] message = new byte[random.nextInt(random.nextBoolean() ? 100 : MAX + 1)];
      random.nextBytes(message);
      stream.writeByte(random.nextInt(2)).writeInt(message.length).writeBytes(message);
      sent.add(message);
    }
    int end = stream.writerIndex();
    int cut = random.nextBoolean() ? end : random.nextInt(end);

    List<byte[]> read = new ArrayList<>();
    int readBytes = 0;
    for (int at = 0; at < cut; ) {
      int length = Math.min(cut - at, 1 + random.nextInt(random.nextBoolean() ? 8 : MAX));
      var frame = stream.slice(at, length);
      while (frame.isReadable()) {
        if (reader.read(frame, MAX)) {
          read.add(reader.take());
          readBytes += PREFIX_BYTES + read.getLast().length;
        }
      }
      at += length;
    }

    assertThat(read)
        .usingElementComparator(java.util.Arrays::compare)
        .isEqualTo(sent.subList(0, read.size()));
    assertThat(reader.heldBytes()).isEqualTo(cut - readBytes);
    assertThat(cut == end).isEqualTo(read.size() == sent.size());
  }

  @Test
  @Tag("P1")
  void announcedLengthAloneIsEnoughToRefuse() {
    assertThat(reader.read(message(MAX + 1, 0), MAX)).isFalse();
    assertThat(reader.announcedBytes()).isEqualTo(MAX + 1);
  }

  @Test
  @Tag("P1")
  void lengthIsUnsigned() {
    assertThat(reader.read(message(-1, 0), MAX)).isFalse();
    assertThat(reader.announcedBytes()).isEqualTo(0xffff_ffffL);
  }

  private static ByteBuf message(int announced, int sent) {
    return Unpooled.buffer().writeByte(0).writeInt(announced).writeZero(sent);
  }
}
