package dev.keelson.server.api.port;

import dev.keelson.server.api.call.ConnectionMeter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;

/**
 * Reports complete HTTP/2 frames to the connection's account, which charges input until then. It
 * listens to the frames that a client can send indefinitely without any other.
 */
final class DecodedFrames extends Http2FrameListenerDecorator {
  private DecodedFrames(Http2ConnectionHandler handler) {
    super(handler.decoder().frameListener());
  }

  static void install(Http2ConnectionHandler handler) {
    handler.decoder().frameListener(new DecodedFrames(handler));
  }

  private static void decoded(ChannelHandlerContext context) {
    ConnectionMeter.accountOf(context.channel()).decoded();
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
    decoded(context);
    super.onHeadersRead(
        context, streamId, headers, dependency, weight, exclusive, padding, endOfStream);
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean endOfStream)
      throws Http2Exception {
    decoded(context);
    return super.onDataRead(context, streamId, data, padding, endOfStream);
  }

  @Override
  public void onWindowUpdateRead(ChannelHandlerContext context, int streamId, int increment)
      throws Http2Exception {
    decoded(context);
    super.onWindowUpdateRead(context, streamId, increment);
  }

  @Override
  public void onPingRead(ChannelHandlerContext context, long data) throws Http2Exception {
    decoded(context);
    super.onPingRead(context, data);
  }

  @Override
  public void onPingAckRead(ChannelHandlerContext context, long data) throws Http2Exception {
    decoded(context);
    super.onPingAckRead(context, data);
  }
}
