package dev.keelson.server.api.port;

import static io.netty.handler.codec.http2.Http2CodecUtil.DEFAULT_PRIORITY_WEIGHT;
import static io.netty.handler.codec.http2.Http2Exception.connectionError;
import static io.netty.handler.codec.http2.Http2Exception.streamError;

import dev.keelson.server.api.call.ConnectionMeter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;

/**
 * Sees each HTTP/2 frame before Netty's stream state machine does. It keeps the failure of one
 * request from closing the connection, drops frames that were in transit when their stream was
 * refused, and reports complete frames to the memory account and the flood limits.
 */
final class InboundFrames extends Http2FrameListenerDecorator {
  private final Http2Connection connection;
  private final FloodLimits floods;
  private final PingAcks pings;
  private final int maxStreams;

  InboundFrames(
      Http2FrameListener next,
      Http2Connection connection,
      FloodLimits floods,
      PingAcks pings,
      int maxStreams) {
    super(next);
    this.connection = connection;
    this.floods = floods;
    this.pings = pings;
    this.maxStreams = maxStreams;
  }

  /** The account charges input until its frame is complete. */
  private void received(ChannelHandlerContext context) throws Http2Exception {
    ConnectionMeter.accountOf(context.channel()).decoded();
    floods.check();
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int streamId,
      Http2Headers headers,
      int padding,
      boolean endOfStream)
      throws Http2Exception {
    onHeadersRead(
        context, streamId, headers, 0, DEFAULT_PRIORITY_WEIGHT, false, padding, endOfStream);
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int streamId,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean endOfStream)
      throws Http2Exception {
    received(context);
    if (isAfterGoAway(streamId)) {
      return;
    }
    boolean isNew = !connection.streamMayHaveExisted(streamId);
    if (!isNew && isClosed(streamId)) {
      if (headers.method() != null) {
        throw connectionError(
            Http2Error.PROTOCOL_ERROR, "stream id %d is closed or out of order", streamId);
      }
      refuseClosed(context, streamId); // trailers, which may have been in transit
    } else if (!isNew && !connection.stream(streamId).state().remoteSideOpen()) {
      refuseClosed(context, streamId);
    } else if (headers instanceof RequestHeadersDecoder.Malformed malformed) {
      if (isNew) {
        connection.remote().createStream(streamId, endOfStream);
      }
      throw malformed.error();
    } else if (isNew && connection.numActiveStreams() >= maxStreams) {
      connection.remote().createStream(streamId, endOfStream);
      throw streamError(streamId, Http2Error.REFUSED_STREAM, "too many concurrent streams");
    } else {
      super.onHeadersRead(
          context, streamId, headers, dependency, weight, exclusive, padding, endOfStream);
    }
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean endOfStream)
      throws Http2Exception {
    received(context);
    boolean ignored = isAfterGoAway(streamId);
    if (!ignored && !isClosed(streamId)) {
      return super.onDataRead(context, streamId, data, padding, endOfStream);
    }
    // A dropped frame still uses the connection's window (RFC 9113, section 6.9).
    connection.local().flowController().receiveFlowControlledFrame(null, data, padding, false);
    if (!ignored) {
      refuseClosed(context, streamId);
    }
    return data.readableBytes() + padding;
  }

  private boolean isAfterGoAway(int streamId) {
    return connection.goAwaySent() && streamId > connection.remote().lastStreamKnownByPeer();
  }

  private boolean isClosed(int streamId) {
    var stream = connection.stream(streamId);
    return stream == null ? connection.streamMayHaveExisted(streamId) : stream.isResetSent();
  }

  /** Does nothing if the stream has been reset. */
  private static void refuseClosed(ChannelHandlerContext context, int streamId) {
    long code = Http2Error.STREAM_CLOSED.code();
    var handler = (Http2Handler) context.handler();
    var unused = handler.resetStream(context, streamId, code, context.newPromise());
  }

  @Override
  public void onRstStreamRead(ChannelHandlerContext context, int streamId, long code)
      throws Http2Exception {
    var stream = connection.stream(streamId);
    if (stream != null) {
      floods.countCancellation(stream);
    }
    received(context);
    if (!isAfterGoAway(streamId)) {
      super.onRstStreamRead(context, streamId, code);
    }
  }

  @Override
  public void onWindowUpdateRead(ChannelHandlerContext context, int streamId, int increment)
      throws Http2Exception {
    received(context);
    if (streamId == 0) {
      pings.windowUpdated(context, increment);
    }
    if (!isAfterGoAway(streamId)) {
      super.onWindowUpdateRead(context, streamId, increment);
    }
  }

  @Override
  public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings)
      throws Http2Exception {
    received(context);
    super.onSettingsRead(context, settings);
  }

  @Override
  public void onSettingsAckRead(ChannelHandlerContext context) throws Http2Exception {
    super.onSettingsAckRead(context);
    // Netty has just applied the limit, but would refuse a stream without opening it.
    connection.remote().maxActiveStreams(Integer.MAX_VALUE);
  }

  @Override
  public void onPingRead(ChannelHandlerContext context, long data) throws Http2Exception {
    pings.pinged(context, data);
    super.onPingRead(context, data);
    floods.countPing();
    received(context);
  }

  @Override
  public void onPingAckRead(ChannelHandlerContext context, long data) throws Http2Exception {
    received(context);
    super.onPingAckRead(context, data);
  }
}
