package dev.keelson.server.api.call;

import static java.util.Objects.requireNonNull;

import dev.keelson.server.api.call.ClientAccount.Use;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The handler next to the socket of a client connection. It charges what no call owns: the
 * connection itself, input that a decoder still holds, and output that the socket has not taken.
 * Confined to the connection's thread.
 */
public final class ConnectionMeter extends ChannelDuplexHandler {
  private static final AttributeKey<ClientAccount> ACCOUNT =
      AttributeKey.valueOf(ConnectionMeter.class, "account");

  /** The channel, its handlers and HTTP/2's header tables. */
  private static final int CONNECTION_BYTES = 7 << 10;

  private static final int TLS_BYTES = 8 << 10;

  /** The buffer and promise of a queued write, in addition to what Netty counts for it. */
  private static final int WRITE_BYTES = 192;

  /** Netty reports no event while a backlog drains. */
  private static final long POLL_MILLIS = 50;

  private final Channel channel;
  private final ClientAccount account;
  private final int fixedBytes;
  private final MemoryReservation state;
  private final MemoryReservation undecoded;
  private final MemoryReservation unsent;
  private long unsentBytes;
  private long writtenBytes;
  private long sentBytes;
  private boolean polling;

  private ConnectionMeter(Channel channel, MemoryBudget memoryBudget, boolean tls) {
    this.channel = channel;
    this.account = memoryBudget.open(String.valueOf(channel.remoteAddress()), this::disconnectSoon);
    this.fixedBytes = CONNECTION_BYTES + (tls ? TLS_BYTES : 0);
    this.state = account.reservation(Use.STATE);
    this.undecoded = account.reservation(Use.INPUT);
    this.unsent = account.reservation(Use.OUTPUT);
  }

  /** Opens the account of a new connection. */
  public static void install(Channel channel, MemoryBudget memoryBudget, boolean tls) {
    var meter = new ConnectionMeter(channel, memoryBudget, tls);
    channel.attr(ACCOUNT).set(meter.account);
    channel.pipeline().addFirst(meter);
    meter.state.set(meter.fixedBytes);
    channel.closeFuture().addListener(unused -> meter.closed());
    if (!memoryBudget.admitsGrowth(false)) {
      meter.account.evict();
    }
  }

  public static ClientAccount accountOf(Channel channel) {
    return requireNonNull(
        channel.attr(ACCOUNT).get(), "the connection has no client memory account");
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (account.isClosed()) {
      ReferenceCountUtil.release(message);
      return;
    }
    int size = ((ByteBuf) message).readableBytes();
    account.received(size);
    context.fireChannelRead(message);
    if (account.takeDecoded()) {
      // An incomplete frame at the end of this read keeps its whole buffer.
      undecoded.set(0);
      state.set(fixedBytes + size);
    } else {
      undecoded.add(2L * size); // a decoder's buffer grows by doubling
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (message instanceof ByteBuf bytes) {
      writtenBytes += bytes.readableBytes();
    }
    var unused = context.write(message, promise);
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    context.flush();
    measureOutput();
  }

  private void measureOutput() {
    var queue = channel.unsafe().outboundBuffer();
    if (queue == null) {
      return; // closed
    }
    long pending = queue.totalPendingWriteBytes();
    long sent = writtenBytes - pending + queue.currentProgress();
    if (sent > sentBytes) {
      account.sent(sent - sentBytes);
      sentBytes = sent;
    }
    if (pending == 0 && unsentBytes == 0) {
      return;
    }
    // Calls charge their responses until the socket has taken them.
    long ofCalls = account.outputBytes() - unsentBytes;
    unsentBytes = Math.max(0, pending - ofCalls) + (long) WRITE_BYTES * queue.size();
    unsent.set(unsentBytes);
    if (pending > 0 && !polling) {
      polling = true;
      var unused = channel.eventLoop().schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void poll() {
    polling = false;
    measureOutput();
  }

  private void disconnectSoon() {
    try {
      channel.eventLoop().execute(this::disconnectNow);
    } catch (RejectedExecutionException e) {
      return; // the port is closed and its connections with it
    }
  }

  /** Bypasses HTTP/2 and TLS, which would wait for the client before they close. */
  private void disconnectNow() {
    try {
      account.reportEviction();
    } finally {
      var context = channel.pipeline().context(this);
      if (context != null) {
        var unused = context.close();
      }
    }
  }

  private void closed() {
    account.close();
    account.holdUntilUnused(fixedBytes);
    state.close();
    undecoded.close();
    unsent.close();
  }
}
