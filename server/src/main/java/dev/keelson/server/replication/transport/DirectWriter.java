package dev.keelson.server.replication.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes small frames to a plaintext socket on the caller's thread, without waking the event loop
 * (ADR 24). It writes only while Netty holds no unsent bytes, and never blocks.
 *
 * <p>The descriptor must not be closed, and reused, during a write. So the event loop calls {@link
 * #close} before it closes the channel. Netty closes a channel itself only after one of its own
 * writes has failed, and at the end of the input, which this class turns into an event.
 */
final class DirectWriter {
  private static final int BUFFER_BYTES = 8 << 10;

  private final Channel channel;
  private final Socket socket;
  private final int highWaterMark;
  private final ReentrantLock lock = new ReentrantLock();
  private final ByteBuffer memory = ByteBuffer.allocateDirect(BUFFER_BYTES);

  /** Between two writes, it holds what the socket has not accepted. */
  private final ByteBuf frames = Unpooled.wrappedBuffer(memory).clear();

  private boolean closed;

  private DirectWriter(Channel channel, Socket socket) {
    this.channel = channel;
    this.socket = socket;
    this.highWaterMark = channel.config().getWriteBufferHighWaterMark();
  }

  /** Returns null for a channel with TLS or without a descriptor. */
  static @Nullable DirectWriter of(Channel channel) {
    if (channel instanceof UnixChannel unix
        && unix.fd() instanceof Socket socket
        && channel.pipeline().get(SslHandler.class) == null
        && channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true)) {
      return new DirectWriter(channel, socket);
    }
    return null;
  }

  /**
   * Writes the frames that the encoder adds to the buffer. Thread-safe.
   *
   * @return false if the encoder was not called, or if the event loop must send the rest
   */
  boolean tryWrite(Consumer<ByteBuf> encoder) {
    if (!lock.tryLock()) {
      return false;
    }
    try {
      if (closed || frames.isReadable() || channel.bytesBeforeUnwritable() < highWaterMark) {
        return false;
      }
      encoder.accept(frames.clear());
      if (frames.isReadable()) {
        frames.skipBytes(socket.send(memory, 0, frames.writerIndex()));
      }
      return !frames.isReadable();
    } catch (IOException e) {
      return false; // the event loop gets the same error, and closes the connection
    } finally {
      lock.unlock();
    }
  }

  /** Runs writes through Netty, after the rest of the last direct write. Event loop only. */
  void exclusively(Runnable writes) {
    lock.lock();
    try {
      if (!closed && frames.isReadable()) {
        var rest = channel.alloc().directBuffer(frames.readableBytes()).writeBytes(frames);
        var unused = channel.writeAndFlush(rest, channel.voidPromise());
      }
      writes.run();
    } finally {
      lock.unlock();
    }
  }

  /** Waits for a write in progress. No write follows. */
  void close() {
    lock.lock();
    try {
      closed = true;
    } finally {
      lock.unlock();
    }
  }
}
