package dev.keelson.system.processes;

import dev.keelson.system.processes.Misbehavior.Wave;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The connections that send waves to one member. They never read, and stay open until told. */
final class MisbehavingClients implements AutoCloseable {
  /** A member that takes no byte for this long has paused all of them. */
  private static final Duration PAUSED_AFTER = Duration.ofMillis(500);

  private static final Duration LONGEST_WAVE = Duration.ofSeconds(20);

  private final InetSocketAddress member;
  private final List<SocketChannel> open = new ArrayList<>();

  MisbehavingClients(InetSocketAddress member) {
    this.member = member;
  }

  /** Returns when each connection has sent everything, was closed, or is no longer read. */
  void send(Wave wave) throws IOException {
    long end = System.nanoTime() + LONGEST_WAVE.toNanos();
    try (var selector = Selector.open()) {
      for (int i = 0; i < wave.connections(); i++) {
        connect().register(selector, SelectionKey.OP_WRITE, new Sender(wave));
      }
      int sending = wave.connections();
      while (sending > 0
          && System.nanoTime() < end
          && selector.select(PAUSED_AFTER.toMillis()) > 0) {
        for (var key : selector.selectedKeys()) {
          if (!((Sender) key.attachment()).sendMore((SocketChannel) key.channel())) {
            key.cancel();
            sending--;
          }
        }
        selector.selectedKeys().clear();
      }
    }
  }

  private SocketChannel connect() throws IOException {
    var channel = SocketChannel.open();
    open.add(channel);
    // Small buffers keep the backlog in the member and out of the kernel.
    channel.setOption(StandardSocketOptions.SO_RCVBUF, 4 << 10);
    channel.setOption(StandardSocketOptions.SO_SNDBUF, 128 << 10);
    // A reset reaches a member that has stopped reading; an orderly close would not.
    channel.setOption(StandardSocketOptions.SO_LINGER, 0);
    channel.connect(member);
    channel.configureBlocking(false);
    return channel;
  }

  int openCount() {
    return open.size();
  }

  /** Closes all connections so far. */
  void disconnect() throws IOException {
    for (var channel : open) {
      channel.close();
    }
    open.clear();
  }

  @Override
  public void close() throws IOException {
    disconnect();
  }

  /** The progress of one connection through its wave. */
  private static final class Sender {
    private final Wave wave;
    private ByteBuffer bytes;
    private int parts;

    Sender(Wave wave) {
      this.wave = wave;
      this.bytes = ByteBuffer.wrap(wave.opening());
    }

    /** False once there is nothing more to send. */
    boolean sendMore(SocketChannel channel) {
      if (!bytes.hasRemaining()) {
        bytes = ByteBuffer.wrap(wave.part().apply(2 * parts++ + 1));
      }
      try {
        // The JDK copies all that it is given, however little the socket takes.
        var slice = bytes.slice(bytes.position(), Math.min(bytes.remaining(), 128 << 10));
        bytes.position(bytes.position() + channel.write(slice));
      } catch (IOException e) {
        return false; // the member has closed the connection
      }
      return bytes.hasRemaining() || parts < wave.parts();
    }
  }
}
