package dev.keelson.server.api.call;

import static dev.keelson.server.support.LargeValueTurn.VERY_LARGE_BYTES;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.support.LargeValueTurn;
import java.io.ByteArrayInputStream;
import java.util.Arrays;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A stream of unknown length stands for a compressed message. */
@Tag("MEM-bound")
class MessageBytesTest {
  private static final int LIMIT = VERY_LARGE_BYTES + 100;

  @Test
  void smallCompressedMessageDoesNotWaitForVeryLargeValues() throws Exception {
    try (var loop = Executors.newSingleThreadExecutor();
        var otherRead = new LargeValueTurn()) {
      otherRead.take(LIMIT);
      var message = new ByteArrayInputStream(new byte[10]);
      assertThat(loop.submit(() -> MessageBytes.read(message, LIMIT)).get(30, SECONDS)).hasSize(10);
    }
  }

  @Test
  void veryLargeCompressedMessageIsReadUpToTheLimit() throws Exception {
    var bytes = new byte[LIMIT + 1];
    bytes[0] = 1;
    bytes[VERY_LARGE_BYTES] = 2;
    bytes[LIMIT - 1] = 3;
    byte[] read = MessageBytes.read(new ByteArrayInputStream(bytes), LIMIT);
    assertThat(Arrays.mismatch(read, bytes)).isEqualTo(LIMIT);
  }
}
