package dev.keelson.server.api.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.RangeStreamResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.raft.Bytes;
import dev.keelson.server.state.apply.WireKeyValues;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.RangeOutcome;
import dev.keelson.testing.Seeds;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("safety")
class RangeAnswerTest {
  private static final ResponseHeader HEADER =
      ResponseHeader.newBuilder().setClusterId(-1).setMemberId(7).setRevision(300).build();

  @Test
  void itsBytesAreThoseOfTheMessage() {
    long seed = Seeds.one(RangeAnswerTest.class);
    var random = new SplittableRandom(seed);
    for (int keys = 0; keys < 300; keys++) {
      var kvs = Stream.generate(() -> keyValue(random)).limit(keys).toList();
      assertSame(new RangeOutcome.Found(kvs, random.nextBoolean(), random.nextInt(1 << 20)));
    }
  }

  @Test
  void whatIsNotSetTakesNoBytes() {
    var empty = new KeyValue(Bytes.EMPTY, 0, 0, 0, Bytes.EMPTY, 0);

    assertSame(new RangeOutcome.Found(List.of(empty), false, 0));
  }

  @Test
  void aValueMayBeLargerThanAllOthersTogether() {
    var small = new KeyValue(Bytes.wrap(new byte[1]), 1, 2, 3, Bytes.wrap(new byte[10]), 0);
    var large = new KeyValue(Bytes.wrap(new byte[2]), 1, 2, 3, Bytes.wrap(new byte[1 << 20]), 0);

    assertSame(new RangeOutcome.Found(List.of(small, large, small, large), true, 9));
  }

  private static void assertSame(RangeOutcome.Found found) {
    var message = WireKeyValues.responseOf(found).setHeader(HEADER).build();

    var answer = RangeAnswer.of(found, HEADER);

    assertThat(answer.toArray()).isEqualTo(message.toByteArray());
    assertThat(new RangeStreamAnswer(answer).toArray())
        .isEqualTo(
            RangeStreamResponse.newBuilder().setRangeResponse(message).build().toByteArray());
  }

  private static KeyValue keyValue(SplittableRandom random) {
    return new KeyValue(
        bytes(random, 200),
        number(random),
        number(random),
        number(random),
        bytes(random, 300),
        number(random));
  }

  private static long number(SplittableRandom random) {
    return random.nextLong() >>> random.nextInt(64);
  }

  /** A part of an array, as the store returns them. */
  private static Bytes bytes(SplittableRandom random, int most) {
    var array = new byte[most + 10];
    random.nextBytes(array);
    return Bytes.wrap(array, random.nextInt(10), random.nextInt(most));
  }
}
