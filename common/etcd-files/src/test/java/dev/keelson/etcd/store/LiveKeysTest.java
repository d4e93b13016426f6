package dev.keelson.etcd.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.testing.Seeds;
import java.util.HashSet;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("safety")
class LiveKeysTest {
  @Test
  void itCountsAsASetDoes() {
    var random = new Random(Seeds.one(LiveKeysTest.class));
    var expected = new HashSet<ByteString>();
    var keys = new LiveKeys();
    for (int change = 0; change < 100_000; change++) {
      var key = ByteString.copyFromUtf8("key-" + random.nextInt(5_000));
      if (random.nextInt(5) < 2) {
        expected.remove(key);
        keys.delete(key);
      } else {
        expected.add(key);
        keys.put(key);
      }
      assertThat(keys.count()).isEqualTo(expected.size());
    }
  }
}
