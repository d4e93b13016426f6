package dev.keelson.server.replication.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import java.nio.ByteBuffer;

/**
 * The buffers that the connections of one event loop read into. Small reads reuse one buffer while
 * nothing refers to its last content. Reads grow to the size of a batch, so that a frame is seldom
 * put together from parts.
 */
final class ReadBuffers extends DefaultMaxMessagesRecvByteBufAllocator {
  static final int SMALL_BYTES = 16 << 10;
  private static final int LARGEST_BYTES = 512 << 10;

  /** Never released, so that the garbage collector frees it. */
  private final ByteBuf small = Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(SMALL_BYTES));

  @Override
  public MaxMessageHandle newHandle() {
    return new MaxMessageHandle() {
      private int nextBytes = SMALL_BYTES;

      @Override
      public int guess() {
        return nextBytes;
      }

      @Override
      public ByteBuf allocate(ByteBufAllocator allocator) {
        boolean reusable = nextBytes == SMALL_BYTES && small.refCnt() == 1;
        return reusable ? small.clear().retain() : allocator.ioBuffer(nextBytes);
      }

      @Override
      public void lastBytesRead(int bytes) {
        if (bytes >= nextBytes) {
          nextBytes = Math.min(LARGEST_BYTES, nextBytes * 4);
        }
        super.lastBytesRead(bytes);
      }

      @Override
      public void readComplete() {
        if (totalBytesRead() < nextBytes / 8) {
          nextBytes = Math.max(SMALL_BYTES, nextBytes / 2);
        }
      }
    };
  }
}
