package dev.keelson.server.replication.transport;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.MessageLite;
import dev.keelson.api.peer.FrameKind;
import dev.keelson.server.cluster.PeerUrl;
import dev.keelson.tls.TlsContexts;
import dev.keelson.tls.UnixSocket;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A blocking connection to a peer URL, which needs no running transport. For one thread. */
final class PeerSocket implements AutoCloseable {
  private static final int MAX_FRAME_BYTES = 16 << 20;

  private final Closeable connection;
  private final Duration timeout;
  private Socket socket;

  record Frame(FrameKind kind, ByteBuf body) {}

  @FunctionalInterface
  private interface Operation<T> {
    T run() throws IOException;
  }

  private PeerSocket(Closeable connection, Socket socket, Duration timeout) {
    this.connection = connection;
    this.socket = socket;
    this.timeout = timeout;
  }

  /**
   * Connects.
   *
   * @param tls present if the URL is secure
   * @param timeout of each operation
   */
  static PeerSocket open(PeerUrl url, Optional<TlsContexts> tls, Origin origin, Duration timeout)
      throws IOException {
    var channel = url.isSocketFile() ? SocketChannel.open(StandardProtocolFamily.UNIX) : null;
    // The search for a SOCKS proxy fails for a zone with a hyphen.
    var plain = channel == null ? new Socket(Proxy.NO_PROXY) : new UnixSocket(channel);
    var opened = new PeerSocket(channel == null ? plain : channel, plain, timeout);
    try {
      var address = channel == null ? new InetSocketAddress(url.host(), url.port()) : null;
      opened.socket =
          opened.limited(
              () -> {
                if (channel == null) {
                  var source = origin.sourceFor(requireNonNull(address));
                  if (source.isPresent()) {
                    plain.bind(source.get());
                  }
                  plain.connect(address);
                } else {
                  channel.connect(UnixDomainSocketAddress.of(url.host()));
                }
                return url.isSecure()
                    ? tls.orElseThrow().secure(plain, url.serverName(), url.port())
                    : plain;
              });
      return opened;
    } catch (IOException | IllegalArgumentException e) {
      opened.close();
      throw e;
    }
  }

  void send(FrameKind kind, MessageLite body) throws IOException {
    var frame = Unpooled.buffer();
    Frames.write(frame, kind, body);
    var unused = limited(() -> frame.readBytes(socket.getOutputStream(), frame.readableBytes()));
  }

  Frame receive() throws IOException {
    return limited(
        () -> {
          var in = new DataInputStream(socket.getInputStream());
          int length = in.readInt();
          int checksum = in.readInt();
          if (length < Frames.KIND_BYTES || length > MAX_FRAME_BYTES) {
            throw new FrameException("invalid frame size of " + length + " bytes");
          }
          var content = Unpooled.wrappedBuffer(in.readNBytes(length));
          if (content.readableBytes() < length || Frames.checksum(content, 0, length) != checksum) {
            throw new FrameException("a frame is incomplete or corrupt");
          }
          var kind = FrameKind.forNumber(content.readUnsignedByte());
          return new Frame(kind == null ? FrameKind.FRAME_KIND_UNSPECIFIED : kind, content);
        });
  }

  /** A Unix socket has no timeout, but closing a socket ends any blocked call. */
  private <T> T limited(Operation<T> operation) throws IOException {
    var done = new CompletableFuture<Boolean>();
    var unused =
        done.completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
            .thenAccept(
                isInTime -> {
                  if (!isInTime) {
                    close();
                  }
                });
    try {
      return operation.run();
    } catch (IOException e) {
      throw done.isDone() ? new IOException("timed out after " + timeout.toMillis() + " ms", e) : e;
    } finally {
      done.complete(true);
    }
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (IOException e) {
      // Nothing more is read or written.
    }
  }
}
