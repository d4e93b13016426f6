package dev.keelson.server.api.port;

import dev.keelson.server.api.grpc.ShedClients;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds out from the first bytes of a connection what it speaks, makes the pipeline for it and
 * leaves: HTTP/2's preface goes to gRPC, what looks like a method to HTTP/1.1, and anything else,
 * silence too, is closed without a word.
 */
final class ProtocolSniffer extends ChannelInboundHandlerAdapter {
  private static final byte[] HTTP2_PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  /** OPTIONS is the longest method that clients send. */
  private static final int MAX_METHOD_BYTES = 7;

  /** What the bytes so far say. */
  enum Verdict {
    HTTP2,
    HTTP1,
    UNKNOWN,
    UNDECIDED
  }

  private final Supplier<ChannelHandler> http2;
  private final Consumer<ChannelPipeline> http1;
  private final long timeoutMillis;
  private final BooleanSupplier joined;
  private final ShedClients shed;
  private ByteBuf seen = Unpooled.EMPTY_BUFFER;
  private Runnable cancelTimeout = () -> {};

  /**
   * For one connection.
   *
   * @param joined whether gRPC may be answered yet
   */
  ProtocolSniffer(
      Supplier<ChannelHandler> http2,
      Consumer<ChannelPipeline> http1,
      long timeoutMillis,
      BooleanSupplier joined,
      ShedClients shed) {
    this.http2 = http2;
    this.http1 = http1;
    this.timeoutMillis = timeoutMillis;
    this.joined = joined;
    this.shed = shed;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    ScheduledFuture<?> timeout =
        context.executor().schedule(() -> close(context), timeoutMillis, TimeUnit.MILLISECONDS);
    cancelTimeout = () -> cancel(timeout);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    cancelTimeout.run();
    seen.release();
    seen = Unpooled.EMPTY_BUFFER;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    seen = Unpooled.wrappedBuffer(seen, (ByteBuf) message);
    switch (judge(seen)) {
      case UNDECIDED -> {}
      case UNKNOWN -> close(context);
      case HTTP2 -> {
        var bytes = seen.retain();
        if (!joined.getAsBoolean()) {
          Predicate<ByteBuf> until =
              held -> joined.getAsBoolean() || FirstRequest.isPlainHttp(held);
          hold(context, bytes, until, ConnectionHold.UNTIL_JOINED_MILLIS, true);
        } else if (shed.holdsConnections()) {
          // Never closed, or the client would back off, and miss the recovery.
          Predicate<ByteBuf> until = held -> !shed.isOn() || FirstRequest.hasArrived(held);
          hold(context, bytes, until, ShedClients.HOLD_MILLIS, false);
        } else {
          speakHttp2(context, bytes);
        }
      }
      case HTTP1 -> {
        var bytes = seen.retain();
        var pipeline = context.pipeline();
        http1.accept(pipeline);
        pipeline.remove(this);
        context.fireChannelRead(bytes);
      }
    }
  }

  private void hold(
      ChannelHandlerContext context,
      ByteBuf bytes,
      Predicate<ByteBuf> until,
      long millis,
      boolean closesAtTimeout) {
    context
        .pipeline()
        .replace(
            this,
            null,
            new ConnectionHold(until, millis, closesAtTimeout, bytes, this::speakHttp2));
  }

  /** In the place of the handler whose context it is. */
  private void speakHttp2(ChannelHandlerContext context, ByteBuf bytes) {
    context.pipeline().replace(context.handler(), null, http2.get());
    context.fireChannelRead(bytes);
    context.fireChannelReadComplete();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    close(context); // reset by the client: no failure of ours
  }

  static Verdict judge(ByteBuf bytes) {
    int length = Math.min(bytes.readableBytes(), HTTP2_PREFACE.length);
    int start = bytes.readerIndex();
    for (int i = 0; i < length; i++) {
      if (bytes.getByte(start + i) != HTTP2_PREFACE[i]) {
        return judgeMethod(bytes);
      }
    }
    return length == HTTP2_PREFACE.length ? Verdict.HTTP2 : Verdict.UNDECIDED;
  }

  private static Verdict judgeMethod(ByteBuf bytes) {
    int length = Math.min(bytes.readableBytes(), MAX_METHOD_BYTES + 1);
    int start = bytes.readerIndex();
    for (int i = 0; i < length; i++) {
      byte value = bytes.getByte(start + i);
      if (value == ' ' && i > 0) {
        return Verdict.HTTP1;
      }
      if (value < 'A' || value > 'Z') {
        return Verdict.UNKNOWN;
      }
    }
    return length > MAX_METHOD_BYTES ? Verdict.UNKNOWN : Verdict.UNDECIDED;
  }

  private static void cancel(Future<?> timeout) {
    timeout.cancel(false);
  }

  private static void close(ChannelHandlerContext context) {
    var unused = context.close();
  }
}
