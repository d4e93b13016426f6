package dev.keelson.server.api.port;

import dev.keelson.server.config.ServerConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Pings a silent HTTP/2 client, and closes the socket if the client stays silent. */
final class ClientKeepAlive extends Http2FrameListenerDecorator {
  private static final long PING_PAYLOAD = 0x4b45454cL;

  private final Http2ConnectionHandler http2;
  private final ServerConfig.Connections settings;
  private boolean started;

  private ClientKeepAlive(Http2ConnectionHandler http2, ServerConfig.Connections settings) {
    super(http2.decoder().frameListener());
    this.http2 = http2;
    this.settings = settings;
  }

  /** Supervises a connection that has not started yet. */
  static void install(Http2ConnectionHandler http2, ServerConfig.Connections settings) {
    if (settings.pingNanos() > 0) {
      http2.decoder().frameListener(new ClientKeepAlive(http2, settings));
    }
  }

  /** The first frame of every HTTP/2 connection. */
  @Override
  public void onSettingsRead(ChannelHandlerContext context, Http2Settings received)
      throws Http2Exception {
    if (!started) {
      started = true;
      context.pipeline().addFirst(new Silence(context));
    }
    super.onSettingsRead(context, received);
  }

  @Override
  public void onPingAckRead(ChannelHandlerContext context, long data) throws Http2Exception {
    if (data != PING_PAYLOAD) {
      super.onPingAckRead(context, data);
    }
  }

  /** Sits next to the socket, so that any byte counts and no handler can delay the close. */
  private final class Silence extends IdleStateHandler {
    private final ChannelHandlerContext http2Context;
    private @Nullable Future<?> timeout;

    Silence(ChannelHandlerContext http2Context) {
      super(settings.pingNanos(), 0, 0, TimeUnit.NANOSECONDS);
      this.http2Context = http2Context;
    }

    @Override
    protected void channelIdle(ChannelHandlerContext context, IdleStateEvent event) {
      if (timeout == null) {
        var unused =
            http2.encoder().writePing(http2Context, false, PING_PAYLOAD, http2Context.newPromise());
        http2.flush(http2Context);
        Runnable close =
            () -> {
              var ignored = context.close();
            };
        timeout =
            context.executor().schedule(close, settings.pingTimeoutNanos(), TimeUnit.NANOSECONDS);
      }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
      cancelTimeout();
      super.channelRead(context, message);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
      cancelTimeout();
      super.channelInactive(context);
    }

    private void cancelTimeout() {
      if (timeout != null) {
        timeout.cancel(false);
        timeout = null;
      }
    }
  }
}
