package dev.keelson.server.replication.transport;

import com.google.protobuf.MessageLite;
import dev.keelson.api.peer.FrameKind;
import dev.keelson.server.replication.transport.DisconnectReason.Cause;
import dev.keelson.tls.HandshakeFailure;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.NotYetConnectedException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * One TCP connection that speaks frames. Belongs to the event loop.
 *
 * <p>Silence is counted in ticks and not in time, so that a member which was itself paused does not
 * take its own absence for its peers'.
 */
final class FrameConnection extends ByteToMessageDecoder {
  /** Enough for a handshake: an unknown caller cannot make this member hold more. */
  static final int HANDSHAKE_FRAME_BYTES = 4096;

  /** Netty reports progress for each buffer, so a large frame is written in slices. */
  private static final int SLICE_BYTES = 2 << 20;

  /** The last read of a frame may bring this much of the following ones. */
  private static final int READ_BYTES = 128 << 10;

  private final Channel channel;
  private final PendingHandshakes handshakes;
  private FrameHandler handler;
  private int maxFrameBytes = HANDSHAKE_FRAME_BYTES;
  private boolean open = true;
  private boolean heard;
  private boolean isInFrame;
  private int silentTicks;
  private long backlogAtTick;
  private @Nullable DirectWriter direct;

  FrameConnection(Channel channel, PendingHandshakes handshakes, FrameHandler handler) {
    this.handshakes = handshakes;
    this.channel = channel;
    this.handler = handler;
  }

  /** The handshake is done: larger frames may come. */
  void allowFrames(int maxBytes) {
    maxFrameBytes = maxBytes;
    handshakes.remove(channel);
  }

  /** The next frame, and the end of the connection, go to this handler. */
  void handTo(FrameHandler next) {
    handler = next;
  }

  /** Lets other threads write to the socket. Returns null if this connection cannot. */
  @Nullable DirectWriter writeDirectly() {
    if (open && direct == null) {
      direct = DirectWriter.of(channel);
    }
    return direct;
  }

  /** Runs writes that no direct write may come between. */
  void exclusively(Runnable writes) {
    if (direct == null) {
      writes.run();
    } else {
      direct.exclusively(writes);
    }
  }

  boolean isOpen() {
    return open;
  }

  /** Whether more may be written without holding too much memory. */
  boolean isWritable() {
    return open && channel.isWritable();
  }

  ByteBuf allocate(int bytes) {
    return channel.alloc().directBuffer(bytes);
  }

  /** Sends one frame at once. */
  void send(FrameKind kind, MessageLite body) {
    if (open) {
      var frame = allocate(Frames.HEADER_BYTES + Frames.KIND_BYTES + body.getSerializedSize());
      Frames.write(frame, kind, body);
      exclusively(() -> write(frame));
      flush();
    }
  }

  /** Takes the buffer over; it leaves with the next flush. See {@link #exclusively}. */
  void write(ByteBuf frames) {
    if (open) {
      while (frames.readableBytes() > SLICE_BYTES) {
        var unused = channel.write(frames.readRetainedSlice(SLICE_BYTES), channel.voidPromise());
      }
      var unused = channel.write(frames, channel.voidPromise()); // a failure ends the connection
    } else {
      frames.release();
    }
  }

  void flush() {
    exclusively(channel::flush);
  }

  /** The other side waits for us; we do not wait for it. */
  void stopReading() {
    channel.config().setAutoRead(false);
  }

  void resumeReading() {
    channel.config().setAutoRead(true);
  }

  /**
   * Whether both ends are one socket: TCP lets a dial to a free port of this machine meet itself,
   * and holds the port that its owner may be about to take.
   */
  boolean meetsItself() {
    return channel.localAddress() instanceof InetSocketAddress local
        && local.equals(channel.remoteAddress());
  }

  String remote() {
    return String.valueOf(channel.remoteAddress());
  }

  boolean comesFrom(List<InetAddress> addresses) {
    return channel.remoteAddress() instanceof InetSocketAddress remote
        && addresses.contains(remote.getAddress());
  }

  boolean isEncrypted() {
    return channel.pipeline().get(SslHandler.class) != null;
  }

  /** The other side's certificate; empty without TLS, or if it was not asked for one. */
  Optional<X509Certificate> certificate() {
    var tls = channel.pipeline().get(SslHandler.class);
    try {
      return tls == null
          ? Optional.empty()
          : Optional.of((X509Certificate) tls.engine().getSession().getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty();
    }
  }

  /** Whether a frame has partly arrived, and has grown during the last tick. */
  boolean isReceiving() {
    return isInFrame && (heard || silentTicks == 0);
  }

  /** Called once per tick; true if nothing was received in this many ticks together. */
  boolean isSilent(int limitTicks) {
    boolean reading = channel.config().isAutoRead();
    long backlog = channel.bytesBeforeWritable();
    // A full socket that drains is a slow peer, not a dead one: its answers wait behind the rest.
    boolean draining = backlogAtTick > 0 && backlog < backlogAtTick;
    silentTicks = heard || draining || !reading ? 0 : silentTicks + 1;
    heard = false;
    backlogAtTick = backlog;
    return silentTicks >= limitTicks;
  }

  /** Ends the connection; what was written before leaves first. */
  void close(Cause cause, String detail) {
    if (open) {
      open = false;
      if (direct != null) {
        direct.stop();
      }
      channel.flush();
      handler.onClosed(
          this, new DisconnectReason(cause, detail)); // said before the other side can see it
      var unused = channel.close();
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    handler.onOpen(this);
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws IOException {
    if (!open) {
      in.skipBytes(in.readableBytes());
      return;
    }
    heard = true; // on a narrow link, one frame may take longer than the silence limit
    while (open && in.readableBytes() >= Frames.HEADER_BYTES + Frames.KIND_BYTES) {
      int length = in.getInt(in.readerIndex());
      if (length < Frames.KIND_BYTES || length > maxFrameBytes) {
        throw new FrameException(Frames.describeBadLength(in, length, maxFrameBytes));
      }
      isInFrame = in.readableBytes() < Frames.HEADER_BYTES + length;
      if (isInFrame) {
        if (length > SLICE_BYTES) {
          awaitRest(in, Frames.HEADER_BYTES + length - in.readableBytes());
        }
        return;
      }
      readFrame(in, length);
    }
  }

  /** A large frame must not be copied as it grows. */
  private static void awaitRest(ByteBuf in, int missingBytes) {
    if (in.writableBytes() < missingBytes && in.refCnt() == 1) {
      var unused = in.ensureWritable(missingBytes + READ_BYTES, false);
    }
  }

  private void readFrame(ByteBuf in, int length) throws IOException {
    int content = in.readerIndex() + Frames.HEADER_BYTES;
    int expected = in.getInt(in.readerIndex() + Integer.BYTES);
    if (Frames.checksum(in, content, length) != expected) {
      throw new FrameException("checksum mismatch in a frame of " + length + " bytes");
    }
    in.readerIndex(content);
    int number = in.readUnsignedByte();
    var kind = FrameKind.forNumber(number);
    if (kind == null) {
      throw new FrameException("unknown frame type " + number);
    }
    handler.onFrame(this, kind, in.readSlice(length - Frames.KIND_BYTES));
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) throws Exception {
    if (channel.config().isAutoRead()) {
      super.channelReadComplete(context);
    } else {
      // The decoder would read on, since it passes nothing further; but reading is stopped.
      discardSomeReadBytes();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (isWritable()) {
      handler.onWritable(this);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    super.userEventTriggered(context, event);
    if (event instanceof ChannelInputShutdownEvent) {
      close(Cause.CLOSED_BY_PEER, "connection closed");
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    super.channelInactive(context); // whole frames that have arrived still count
    close(Cause.CLOSED_BY_PEER, "connection closed");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
    Throwable cause =
        thrown instanceof DecoderException && thrown.getCause() != null
            ? thrown.getCause()
            : thrown;
    switch (cause) {
      case FrameException bad -> close(Cause.BAD_FRAME, String.valueOf(bad.getMessage()));
      case SSLException refused -> close(Cause.NOT_SECURED, HandshakeFailure.reason(refused));
      case IOException failed -> close(Cause.IO_ERROR, String.valueOf(failed.getMessage()));
      // Netty's native transport reports ENOTCONN with this unchecked exception.
      case NotYetConnectedException unused -> close(Cause.IO_ERROR, "the socket is not connected");
      default -> {
        close(Cause.OUR_FAULT, String.valueOf(cause));
        // OV-oom: our own bug must not pass for a bad peer. Netty would swallow it.
        TransportContext.report(cause);
      }
    }
  }
}
