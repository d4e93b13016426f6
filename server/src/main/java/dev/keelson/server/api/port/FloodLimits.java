package dev.keelson.server.api.port;

import dev.keelson.machine.time.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.DecoratingHttp2FrameWriter;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameWriter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.TimeUnit;

/**
 * Limits the HTTP/2 frames that cost a client less than they cost the member: pings, stream resets,
 * and frames whose acknowledgements the client does not read. Confined to one connection's thread.
 */
final class FloodLimits {
  /**
   * Per window, counting the client's early resets and those that its errors cause. They are a
   * flood only if they also end most streams, because hedged requests cancel one call in two.
   */
  static final int MAX_RESETS = 10_000;

  private static final long RESET_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** A client that has waited this long for a response was slowed by the limit of open streams. */
  private static final long EARLY_RESET_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** In addition to one reset for each open stream, because the member may end them all at once. */
  private static final int MAX_UNSENT_CONTROL_FRAMES = 10_000;

  /** As in grpc-go. */
  private static final int MAX_EARLY_PINGS = 2;

  private final long minPingNanos;
  private final Clock clock;
  private final Http2Connection.PropertyKey openedNanos;

  private long windowStartNanos;
  private int streams;
  private int resets;
  private int mostOpenStreams;
  private int unsentControlFrames;

  /** The first ping, and the first after each response, may come at any time. */
  private boolean mayPing = true;

  private long lastPingNanos;
  private int earlyPings;

  FloodLimits(Http2Connection connection, long minPingNanos, Clock clock) {
    this.minPingNanos = minPingNanos;
    this.clock = clock;
    this.windowStartNanos = clock.nanoTime();
    this.openedNanos = connection.newKey();
    connection.addListener(
        new Http2ConnectionAdapter() {
          @Override
          public void onStreamActive(Http2Stream stream) {
            countStream(stream, connection.numActiveStreams());
          }
        });
  }

  private void countStream(Http2Stream stream, int open) {
    long now = clock.nanoTime();
    advanceWindow(now);
    streams++;
    mostOpenStreams = Math.max(mostOpenStreams, open);
    stream.setProperty(openedNanos, now);
  }

  void responded() {
    mayPing = true;
  }

  void countPing() {
    long now = clock.nanoTime();
    if (mayPing) {
      earlyPings = 0;
    } else if (now - lastPingNanos < minPingNanos) {
      earlyPings++;
    }
    mayPing = false;
    lastPingNanos = now;
  }

  /** Clients ordinarily cancel a stream after a response, as KeepAliveOnce does, or a timeout. */
  void countCancellation(Http2Stream stream) {
    Long opened = stream.getProperty(openedNanos);
    boolean waited = opened != null && clock.nanoTime() - opened >= EARLY_RESET_NANOS;
    if (!stream.isHeadersSent() && !waited) {
      countReset();
    }
  }

  void countReset() {
    advanceWindow(clock.nanoTime());
    resets++;
  }

  private void advanceWindow(long now) {
    if (now - windowStartNanos > RESET_WINDOW_NANOS) {
      windowStartNanos = now;
      streams = 0;
      resets = 0;
    }
  }

  /** Throws the connection error of an exceeded limit. gRPC clients match "too_many_pings". */
  void check() throws Http2Exception {
    if (earlyPings > MAX_EARLY_PINGS) {
      throw exceeded("too_many_pings");
    }
    if (resets > MAX_RESETS && resets > streams / 2) {
      throw exceeded("too_many_rststreams");
    }
    if (unsentControlFrames > MAX_UNSENT_CONTROL_FRAMES + mostOpenStreams) {
      throw exceeded("too_many_unread_control_frames");
    }
  }

  private static Http2Exception exceeded(String reason) {
    return new Http2Exception(Http2Error.ENHANCE_YOUR_CALM, reason);
  }

  /** Wraps the connection's writer, to count responses and control frames. */
  Http2FrameWriter observe(Http2FrameWriter writer) {
    return new Observer(writer);
  }

  private final class Observer extends DecoratingHttp2FrameWriter {
    Observer(Http2FrameWriter writer) {
      super(writer);
    }

    @Override
    public ChannelFuture writeData(
        ChannelHandlerContext context,
        int streamId,
        ByteBuf data,
        int padding,
        boolean endStream,
        ChannelPromise promise) {
      responded();
      return super.writeData(context, streamId, data, padding, endStream, promise);
    }

    @Override
    public ChannelFuture writeHeaders(
        ChannelHandlerContext context,
        int streamId,
        Http2Headers headers,
        int padding,
        boolean endStream,
        ChannelPromise promise) {
      responded();
      return super.writeHeaders(context, streamId, headers, padding, endStream, promise);
    }

    @Override
    public ChannelFuture writeSettingsAck(ChannelHandlerContext context, ChannelPromise promise) {
      return super.writeSettingsAck(context, counted(promise));
    }

    @Override
    public ChannelFuture writePing(
        ChannelHandlerContext context, boolean ack, long data, ChannelPromise promise) {
      return super.writePing(context, ack, data, counted(promise));
    }

    @Override
    public ChannelFuture writeRstStream(
        ChannelHandlerContext context, int streamId, long code, ChannelPromise promise) {
      return super.writeRstStream(context, streamId, code, counted(promise));
    }

    private ChannelPromise counted(ChannelPromise promise) {
      unsentControlFrames++;
      return promise.unvoid().addListener(unused -> unsentControlFrames--);
    }
  }
}
