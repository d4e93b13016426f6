package dev.keelson.server.state.watch;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;

/**
 * A loopback relay that passes the member's bytes only as far as the test allows. To the member, a
 * client behind it looks stopped or slow, whatever its protocol.
 */
final class ThrottledLink implements AutoCloseable {
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int UNLIMITED = 1 << 30;

  private final ServerSocket listener;
  private final int memberPort;
  private final Semaphore chunks = new Semaphore(UNLIMITED);
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final List<Socket> toMember = new CopyOnWriteArrayList<>();

  ThrottledLink(int memberPort) throws IOException {
    this.memberPort = memberPort;
    this.listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    Thread.ofPlatform().daemon().name("link-accept").start(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  void pause() {
    chunks.drainPermits();
  }

  /** Passes about this many more bytes. */
  void allow(int bytes) {
    chunks.release(1 + bytes / CHUNK_BYTES);
  }

  void resume() {
    chunks.drainPermits();
    chunks.release(UNLIMITED);
  }

  /** Closes only the direction towards the member. */
  void halfClose() throws IOException {
    for (var socket : toMember) {
      socket.shutdownOutput();
    }
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        connect(listener.accept());
      } catch (IOException e) {
        return; // the link is closed
      }
    }
  }

  private void connect(Socket client) throws IOException {
    var member = new Socket();
    sockets.addAll(List.of(client, member));
    try {
      member.setReceiveBufferSize(CHUNK_BYTES);
      member.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), memberPort));
    } catch (IOException e) {
      client.close(); // the member is down
      return;
    }
    toMember.add(member);
    Thread.ofPlatform().daemon().name("link-up").start(() -> relay(client, member, false));
    Thread.ofPlatform().daemon().name("link-down").start(() -> relay(member, client, true));
  }

  private void relay(Socket from, Socket to, boolean throttled) {
    try (from;
        to) {
      byte[] chunk = new byte[CHUNK_BYTES];
      for (int size = 0; size >= 0; size = from.getInputStream().read(chunk)) {
        if (throttled) {
          chunks.acquireUninterruptibly();
        }
        to.getOutputStream().write(chunk, 0, size);
      }
    } catch (IOException e) {
      return; // either side has closed, and both sockets are closed now
    }
  }

  @Override
  public void close() {
    resume();
    try {
      listener.close();
      for (var socket : sockets) {
        socket.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
