package dev.keelson.server.api.port;

import dev.keelson.machine.time.Clock;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Acknowledges a client's pings, and limits how often grpc-go measures the bandwidth (ADR 24). That
 * library sends a ping after each response, unless its last one is unacknowledged. It uses the
 * result only to enlarge a window that limits a transfer, so the acknowledgement can wait until
 * half of the window has been received. Confined to one connection's thread.
 */
final class PingAcks {
  /** The payload of grpc-go's pings for the bandwidth-delay product. */
  static final long BANDWIDTH_PING = 0x02041010090e0707L;

  static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Http2ConnectionEncoder encoder;
  private final Clock clock;

  // Since the last acknowledgement of such a ping.
  private long acknowledgedNanos;
  private long receivedBytes;

  private @Nullable Future<?> delayed;

  PingAcks(Http2ConnectionEncoder encoder, Clock clock) {
    this.encoder = encoder;
    this.clock = clock;
    this.acknowledgedNanos = clock.nanoTime() - INTERVAL_NANOS;
  }

  /** The caller flushes. */
  void pinged(ChannelHandlerContext context, long data) {
    if (data != BANDWIDTH_PING || delayed != null) {
      write(context, data);
      return;
    }
    long waitNanos = acknowledgedNanos + INTERVAL_NANOS - clock.nanoTime();
    if (waitNanos <= 0 || isWindowInUse()) {
      acknowledge(context);
    } else {
      Runnable late =
          () -> {
            acknowledge(context);
            context.flush();
          };
      delayed = context.executor().schedule(late, waitNanos, TimeUnit.NANOSECONDS);
    }
  }

  /** The client has reported that it has received this many more bytes. The caller flushes. */
  void windowUpdated(ChannelHandlerContext context, int bytes) {
    receivedBytes += bytes;
    if (delayed != null && isWindowInUse()) {
      delayed.cancel(false);
      acknowledge(context);
    }
  }

  private boolean isWindowInUse() {
    return receivedBytes >= encoder.flowController().initialWindowSize() / 2;
  }

  private void acknowledge(ChannelHandlerContext context) {
    delayed = null;
    acknowledgedNanos = clock.nanoTime();
    receivedBytes = 0;
    write(context, BANDWIDTH_PING);
  }

  private void write(ChannelHandlerContext context, long data) {
    var unused = encoder.writePing(context, true, data, context.newPromise());
  }
}
