package dev.keelson.client.socket;

import dev.keelson.api.net.TcpOptions;
import dev.keelson.client.socket.SocketTransport.Target;
import dev.keelson.tls.UnixSocket;
import io.grpc.Status;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * The socket of a connection with its two threads: one connects and writes, one reads. They pass
 * events to the loop. HTTP/2's windows bound what waits to be written.
 */
final class ConnectionSocket {
  private static final byte[] PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  /** Marks the end of the queue; no frame is empty. */
  private static final byte[] END = {};

  private final Loop loop;
  private final Target target;
  private final Http2Connection connection;
  private final BlockingQueue<byte[]> outgoing = new LinkedBlockingQueue<>();
  private volatile @Nullable Socket socket;
  private volatile boolean closed;

  ConnectionSocket(Loop loop, Target target, Http2Connection connection) {
    this.loop = loop;
    this.target = target;
    this.connection = connection;
  }

  void start() {
    thread("write", this::write);
  }

  void preface() {
    outgoing.add(PREFACE);
  }

  void send(Frame frame) {
    outgoing.add(frame.bytes());
  }

  void close() {
    closed = true;
    outgoing.add(END);
    Socket open = socket;
    if (open != null) {
      closeQuietly(open);
    }
  }

  private void thread(String does, Runnable task) {
    var thread = new Thread(task, "keelson-" + does + "-" + target.authority());
    thread.setDaemon(true);
    thread.start();
  }

  private void write() {
    try (Socket connected = connect()) {
      if (closed) {
        return;
      }
      var out = new BufferedOutputStream(connected.getOutputStream());
      // After a failed write, a TLS socket refuses this call with an error that hides the cause.
      var in = new DataInputStream(new BufferedInputStream(connected.getInputStream()));
      loop.tryExecute(connection::connected);
      thread("read", () -> read(in));
      for (byte[] next = outgoing.take(); next.length > 0; next = outgoing.take()) {
        out.write(next);
        if (outgoing.isEmpty()) {
          out.flush();
        }
      }
    } catch (IOException e) {
      fail(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Tries each address of the host name. */
  private Socket connect() throws IOException {
    Path file = target.unixSocket();
    if (file != null) {
      var local = new UnixSocket(SocketChannel.open(UnixDomainSocketAddress.of(file)));
      socket = local;
      return target.security().over(local, target.host(), target.port());
    }
    int timeout = (int) Math.min(target.connectTimeout().toMillis(), Integer.MAX_VALUE);
    var tunnel = target.proxy().tunnel(target.host(), target.port(), timeout);
    if (tunnel.isPresent()) {
      return secure(tunnel.get());
    }
    IOException failure = new IOException("no address");
    InetAddress[] addresses = addresses();
    for (int i = 0; i < addresses.length && !closed; i++) {
      InetAddress address = addresses[Math.floorMod(target.firstAddress() + i, addresses.length)];
      // Looking for the JVM's SOCKS proxy would take as long as the call.
      var candidate = new Socket(Proxy.NO_PROXY);
      socket = candidate; // so that closing the connection also ends a stalled handshake
      try {
        TcpOptions.preferNoDelay(candidate);
        var where = new InetSocketAddress(address, target.port());
        candidate.connect(where, timeout);
        candidate.setSoTimeout(timeout);
        return secure(candidate);
      } catch (IOException e) {
        closeQuietly(candidate);
        failure = e;
      }
    }
    throw failure;
  }

  /** Performs the handshake within the socket's timeout, and closes the socket if that fails. */
  private Socket secure(Socket plain) throws IOException {
    try {
      Socket secured = target.security().over(plain, target.host(), target.port());
      plain.setSoTimeout(0);
      // Closing a TLS socket would wait for a blocked write.
      socket = plain;
      return secured;
    } catch (IOException e) {
      closeQuietly(plain);
      throw e;
    }
  }

  private InetAddress[] addresses() throws IOException {
    try {
      InetAddress[] found = InetAddress.getAllByName(target.host());
      // For 0.0.0.0 the JDK would connect to the address of the host name, and the kernel does not.
      return found[0].isAnyLocalAddress()
          ? new InetAddress[] {InetAddress.getLoopbackAddress(), InetAddress.getAllByName("::1")[0]}
          : found;
    } catch (UnknownHostException e) {
      throw new IOException("unknown host", e);
    }
  }

  private void read(DataInputStream in) {
    try {
      while (!closed) {
        Frame frame = Frame.read(in);
        // only now, since a port that accepts connections need not be a member
        target.reach().connected();
        loop.tryExecute(() -> connection.received(frame));
      }
    } catch (IOException e) {
      fail(e);
    }
  }

  private void fail(IOException failure) {
    if (!closed) {
      String reason = failure.getMessage() == null ? "connection closed" : failure.getMessage();
      Path file = target.unixSocket();
      String trouble = (file == null ? target.authority() : file.toString()) + ": " + reason;
      target.reach().failed(trouble);
      var status = Status.UNAVAILABLE.withDescription(trouble);
      loop.tryExecute(() -> connection.close(status));
    }
  }

  private static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // The socket is closed in any case.
    }
  }
}
