package dev.keelson.server.replication.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Writes small frames to a socket on the caller's thread, without waking the event loop (ADR 24).
 * It writes only while Netty holds no unsent bytes, and never blocks.
 *
 * <p>TLS records must reach the socket in the order of their encryption. Netty encrypts when it
 * flushes, and when it responds to a record that it reads, so both happen under this class's lock.
 *
 * <p>The descriptor must not be closed, and reused, during a write. This class is the first handler
 * of the pipeline, so it sees every close. Netty bypasses the pipeline only after one of its own
 * writes has failed, and at the end of the input, which this class turns into an event.
 */
final class DirectWriter extends ChannelDuplexHandler {
  /** Fits into one TLS record. */
  private static final int BUFFER_BYTES = 16 << 10;

  private final Channel channel;
  private final Socket socket;
  private final @Nullable SSLEngine tls;
  private final int highWaterMark;
  private final ReentrantLock lock = new ReentrantLock();
  private final ByteBuffer plaintext = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private final ByteBuf frames = Unpooled.wrappedBuffer(plaintext);

  /** Between two writes, it holds what the socket has not accepted. */
  private final ByteBuffer unsent;

  private boolean closed;

  private DirectWriter(Channel channel, Socket socket, @Nullable SSLEngine tls) {
    this.channel = channel;
    this.socket = socket;
    this.tls = tls;
    this.highWaterMark = channel.config().getWriteBufferHighWaterMark();
    // The JDK's engine needs space for a whole record, even after a key update.
    this.unsent = tls == null ? plaintext.duplicate() : ByteBuffer.allocateDirect(3 * BUFFER_BYTES);
    unsent.limit(0);
  }

  /** Adds a writer to a channel whose handshake is complete; null if that has no descriptor. */
  static @Nullable DirectWriter of(Channel channel) {
    if (channel instanceof UnixChannel unix
        && unix.fd() instanceof Socket socket
        && channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true)) {
      var tls = channel.pipeline().get(SslHandler.class);
      var writer = new DirectWriter(channel, socket, tls == null ? null : tls.engine());
      channel.pipeline().addFirst(writer);
      return writer;
    }
    return null;
  }

  /**
   * Writes the frames that the encoder adds to the buffer. Thread-safe.
   *
   * @return false if the encoder was not called, or if the event loop must send the rest
   */
  boolean tryWrite(Consumer<ByteBuf> encoder) {
    if (lock.isHeldByCurrentThread() || !lock.tryLock()) {
      return false;
    }
    try {
      if (closed || unsent.hasRemaining() || channel.bytesBeforeUnwritable() < highWaterMark) {
        return false;
      }
      encoder.accept(frames.clear());
      if (frames.isReadable()) {
        prepare();
        unsent.position(socket.send(unsent, 0, unsent.limit()));
      }
      return !unsent.hasRemaining();
    } catch (SSLException e) {
      // The frames are lost, so no others may follow them.
      closed = true;
      unsent.limit(0);
      channel.pipeline().fireExceptionCaught(e);
      return false;
    } catch (IOException e) {
      return false; // the event loop gets the same error, and closes the connection
    } finally {
      lock.unlock();
    }
  }

  /** Turns the frames into the bytes to send. */
  private void prepare() throws SSLException {
    unsent.clear();
    if (tls == null) {
      unsent.limit(frames.writerIndex());
      return;
    }
    var source = plaintext.slice(0, frames.writerIndex());
    while (source.hasRemaining()) {
      var result = tls.wrap(source, unsent);
      if (result.getStatus() != SSLEngineResult.Status.OK || result.bytesProduced() == 0) {
        throw new SSLException("failed to encrypt a frame: " + result.getStatus());
      }
    }
    unsent.flip();
  }

  /** Runs writes or a flush through Netty, after the rest of the last direct write. */
  void exclusively(Runnable writes) {
    lock.lock();
    try {
      var context = unsent.hasRemaining() ? channel.pipeline().context(this) : null;
      if (context != null) {
        var rest = channel.alloc().directBuffer(unsent.remaining()).writeBytes(unsent);
        var unused = context.writeAndFlush(rest, channel.voidPromise());
      }
      writes.run();
    } finally {
      lock.unlock();
    }
  }

  /** Waits for a write in progress. No direct write follows. */
  void stop() {
    exclusively(() -> closed = true);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    exclusively(() -> context.fireChannelRead(bytes));
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    exclusively(context::fireChannelReadComplete);
  }

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    stop();
    var unused = context.close(promise);
  }
}
