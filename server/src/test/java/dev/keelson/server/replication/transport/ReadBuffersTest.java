package dev.keelson.server.replication.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator.MaxMessageHandle;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class ReadBuffersTest {
  private final ReadBuffers buffers = new ReadBuffers();
  private final MaxMessageHandle handle = buffers.newHandle();

  @Test
  void smallBufferIsReusedOnlyAfterItsRelease() {
    var first = allocate(handle).writeByte(1);
    var other = allocate(buffers.newHandle());
    assertThat(other).isNotSameAs(first);
    other.release();

    first.release();

    assertThat(allocate(handle)).isSameAs(first);
    assertThat(first.isReadable()).isFalse();
  }

  @Test
  void readsGrowWithTheTrafficAndShrinkAgain() {
    for (int i = 0; i < 3; i++) {
      read(handle.guess());
    }
    assertThat(handle.guess()).isEqualTo(512 << 10);

    for (int i = 0; i < 5; i++) {
      read(100);
    }
    assertThat(handle.guess()).isEqualTo(ReadBuffers.SMALL_BYTES);
  }

  private void read(int bytes) {
    handle.reset(new EmbeddedChannel().config());
    handle.lastBytesRead(bytes);
    handle.readComplete();
  }

  private static ByteBuf allocate(MaxMessageHandle from) {
    return from.allocate(UnpooledByteBufAllocator.DEFAULT);
  }
}
