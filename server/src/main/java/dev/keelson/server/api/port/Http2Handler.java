package dev.keelson.server.api.port;

import dev.keelson.machine.time.Clock;
import dev.keelson.server.api.grpc.GrpcRefusals;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionEncoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.netty.handler.codec.http2.Http2PromisedRequestVerifier;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import java.util.concurrent.TimeUnit;

/**
 * One HTTP/2 connection of a client: its settings, flow control, stream resets and graceful
 * shutdown. Frame listeners that are installed on its decoder serve the requests.
 */
final class Http2Handler extends Http2ConnectionHandler {
  private static final int WINDOW_BYTES = 2 << 20;
  private static final int MIN_DATA_FRAME_BYTES = 16 << 10;
  private static final int HEADER_TABLE_BUCKETS = 16;

  /** How long a connection may stay open after its final GOAWAY. */
  private static final long CLOSE_TIMEOUT_MILLIS = 1_000;

  private static final long DRAIN_PING = 0x445241494eL;
  private static final long DRAIN_PING_TIMEOUT_MILLIS = 10_000;

  private final FloodLimits floods;

  /**
   * A closed stream up to this id may have been reset, and is not reset again. One number replaces
   * a list that a client could grow.
   */
  private int highestResetStream;

  private boolean draining;
  private boolean drained;

  private Http2Handler(
      Http2ConnectionDecoder decoder,
      Http2ConnectionEncoder encoder,
      Http2Settings settings,
      FloodLimits floods) {
    super(decoder, encoder, settings);
    this.floods = floods;
    gracefulShutdownTimeoutMillis(CLOSE_TIMEOUT_MILLIS);
    decoder.frameListener(
        new Http2FrameAdapter() {
          @Override
          public void onPingAckRead(ChannelHandlerContext context, long data) {
            if (draining && data == DRAIN_PING) {
              finishDraining(context);
            }
          }
        });
  }

  /**
   * Creates the handler of a new connection.
   *
   * @param minPingNanos the shortest permitted interval between the client's pings
   */
  static Http2Handler create(int maxStreams, long minPingNanos, Clock clock) {
    var connection = flowControlled();
    var floods = new FloodLimits(connection, minPingNanos, clock);
    var headers =
        new DefaultHttp2HeadersEncoder(
            Http2HeadersEncoder.NEVER_SENSITIVE, false, HEADER_TABLE_BUCKETS, Integer.MAX_VALUE);
    var encoder =
        new DefaultHttp2ConnectionEncoder(
            connection, floods.observe(new DefaultHttp2FrameWriter(headers)));
    var pings = new PingAcks(encoder, clock);
    var reader =
        new DefaultHttp2FrameReader(new RequestHeadersDecoder()) {
          @Override
          public void readFrame(
              ChannelHandlerContext context, ByteBuf input, Http2FrameListener listener)
              throws Http2Exception {
            super.readFrame(
                context, input, new InboundFrames(listener, connection, floods, pings, maxStreams));
          }
        };
    var decoder =
        new DefaultHttp2ConnectionDecoder(
            connection,
            encoder,
            reader,
            Http2PromisedRequestVerifier.ALWAYS_VERIFY,
            /* autoAckSettings= */ true,
            /* autoAckPing= */ false,
            /* validateHeaders= */ true,
            /* validateRequiredPseudoHeaders= */ true);
    var settings =
        new Http2Settings()
            .initialWindowSize(WINDOW_BYTES)
            .maxConcurrentStreams(maxStreams)
            .maxHeaderListSize(RequestHeadersDecoder.MAX_LIST_BYTES);
    return new Http2Handler(decoder, encoder, settings, floods);
  }

  private static Http2Connection flowControlled() {
    var connection = new DefaultHttp2Connection(true);
    var distributor = new UniformStreamByteDistributor(connection);
    distributor.minAllocationChunk(MIN_DATA_FRAME_BYTES);
    connection
        .remote()
        .flowController(new DefaultHttp2RemoteFlowController(connection, distributor));
    // The connection's window is refilled at once, so that a stalled stream blocks no other.
    connection
        .local()
        .flowController(
            new DefaultHttp2LocalFlowController(
                connection, DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO, true));
    return connection;
  }

  /** Reports a response that was written without the encoder. */
  void responded() {
    floods.responded();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) throws Exception {
    super.handlerAdded(context);
    var windows = decoder().flowController();
    var whole = connection().connectionStream();
    windows.incrementWindowSize(whole, WINDOW_BYTES - windows.windowSize(whole));
    context.flush();
  }

  @Override
  public ChannelFuture resetStream(
      ChannelHandlerContext context, int streamId, long code, ChannelPromise promise) {
    var stream = connection().stream(streamId);
    if (stream == null ? streamId <= highestResetStream : stream.isResetSent()) {
      return promise.setSuccess();
    }
    highestResetStream = Math.max(highestResetStream, streamId);
    if (code != Http2Error.NO_ERROR.code() && code != Http2Error.CANCEL.code()) {
      floods.countReset();
    }
    return super.resetStream(context, streamId, code, promise);
  }

  @Override
  protected void onStreamError(
      ChannelHandlerContext context,
      boolean outbound,
      Throwable cause,
      Http2Exception.StreamException error) {
    if (connection().streamMayHaveExisted(error.streamId())) {
      super.onStreamError(context, outbound, cause, error);
    } else {
      // An idle stream must not be reset (RFC 9113, section 6.4).
      onConnectionError(context, outbound, cause, error);
    }
  }

  @Override
  protected void handleServerHeaderDecodeSizeError(
      ChannelHandlerContext context, Http2Stream stream) {
    var refusal = GrpcRefusals.headersTooLarge(RequestHeadersDecoder.MAX_LIST_BYTES);
    var unused =
        encoder().writeHeaders(context, stream.id(), refusal, 0, true, context.newPromise());
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    onError(context, false, cause);
  }

  /**
   * Shuts down in two steps, so that requests in transit are served (RFC 9113, section 6.8): a
   * GOAWAY that refuses nothing and a ping, then the final GOAWAY. Closing again skips the wait for
   * the ping's acknowledgement.
   */
  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    context.channel().closeFuture().addListener(unused -> promise.trySuccess());
    if (draining) {
      finishDraining(context);
      return;
    }
    draining = true;
    sendGoAway(context, Integer.MAX_VALUE);
    var unused = encoder().writePing(context, false, DRAIN_PING, context.newPromise());
    var timeout =
        context
            .executor()
            .schedule(
                () -> finishDraining(context), DRAIN_PING_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    context.channel().closeFuture().addListener(ignored -> timeout.cancel(false));
    context.flush();
  }

  @SuppressWarnings("IllegalCatch") // Netty declares Exception
  private void finishDraining(ChannelHandlerContext context) {
    if (drained) {
      return;
    }
    drained = true;
    sendGoAway(context, connection().remote().lastStreamCreated());
    try {
      super.close(context, context.newPromise());
    } catch (Exception e) {
      onError(context, true, e);
    }
  }

  /** Shedding may have sent one already, and a later one must not name a higher stream. */
  @Override
  public ChannelFuture goAway(
      ChannelHandlerContext context,
      int lastStreamId,
      long code,
      ByteBuf debugData,
      ChannelPromise promise) {
    int sent =
        connection().goAwaySent() ? connection().remote().lastStreamKnownByPeer() : lastStreamId;
    return super.goAway(context, Math.min(sent, lastStreamId), code, debugData, promise);
  }

  private void sendGoAway(ChannelHandlerContext context, int lastStreamId) {
    long code = Http2Error.NO_ERROR.code();
    var unused = goAway(context, lastStreamId, code, Unpooled.EMPTY_BUFFER, context.newPromise());
  }
}
