package dev.keelson.server.state.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.testing.Seeds;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("safety")
class SharedEncodingTest {
  @Test
  void encodingEqualsThatOfProtobuf() {
    var random = new Random(Seeds.one(SharedEncodingTest.class));
    for (int i = 0; i < 300; i++) {
      var event = Event.newBuilder().setKv(keyValue(random)).setPrevKv(keyValue(random)).build();
      var expected = WatchResponse.newBuilder().addEvents(event).build().toByteString();
      assertThat(encode(event).equals(expected)).as("event %d", i).isTrue();
    }
  }

  @Test
  void largeValueIsNotCopied() {
    byte[] value = new byte[1 << 20];
    var kv = KeyValue.newBuilder().setValue(UnsafeByteOperations.unsafeWrap(value));
    var encoded = encode(Event.newBuilder().setKv(kv).build());
    value[value.length - 1] = 7;
    assertThat(encoded.byteAt(encoded.size() - 1)).isEqualTo((byte) 7);
  }

  private static ByteString encode(Event event) {
    return SharedEncoding.asField(WatchResponse.EVENTS_FIELD_NUMBER, event);
  }

  private static KeyValue.Builder keyValue(Random random) {
    return KeyValue.newBuilder()
        .setKey(bytes(random, random.nextInt(600)))
        .setValue(bytes(random, random.nextInt(random.nextBoolean() ? 600 : 150_000)))
        .setLease(random.nextLong());
  }

  private static ByteString bytes(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return UnsafeByteOperations.unsafeWrap(bytes);
  }
}
