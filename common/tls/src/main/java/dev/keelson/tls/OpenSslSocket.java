package dev.keelson.tls;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.Socket;

/** A connection that OpenSSL encrypts. One thread may read while another one writes. */
final class OpenSslSocket extends Socket {
  private final Socket connected;
  private final OpenSslSession session;
  private final InputStream in;
  private final OutputStream out;

  private OpenSslSocket(Socket connected, OpenSslSession session) throws IOException {
    super(Proxy.NO_PROXY);
    this.connected = connected;
    this.session = session;
    this.in = new Incoming(connected.getInputStream(), session);
    this.out = new Outgoing(connected.getOutputStream(), session);
  }

  /** Returns it after the handshake. The session is closed with it, or when this fails. */
  static Socket over(Socket connected, OpenSslSession session) throws IOException {
    try {
      var bytes = new byte[OpenSslSession.NETWORK_BYTES];
      while (!shakesHands(connected, session)) {
        if (!receive(connected.getInputStream(), session, bytes)) {
          throw new IOException("the connection was closed during the handshake");
        }
      }
      return new OpenSslSocket(connected, session);
    } catch (IOException e) {
      session.close();
      throw e;
    }
  }

  private static boolean shakesHands(Socket connected, OpenSslSession session) throws IOException {
    try {
      return session.shakeHands();
    } finally {
      // If it fails, this tells the other side why.
      connected.getOutputStream().write(session.leaving());
    }
  }

  /** Returns false at the end of the connection. */
  private static boolean receive(InputStream from, OpenSslSession session, byte[] bytes)
      throws IOException {
    int length = from.read(bytes);
    if (length > 0) {
      session.arrived(bytes, length);
    }
    return length > 0;
  }

  @Override
  public InputStream getInputStream() {
    return in;
  }

  @Override
  public OutputStream getOutputStream() {
    return out;
  }

  @Override
  public synchronized void close() throws IOException {
    connected.close();
    session.close();
  }

  /** Read by one thread. */
  private static final class Incoming extends InputStream {
    private final InputStream from;
    private final OpenSslSession session;
    private final byte[] bytes = new byte[OpenSslSession.NETWORK_BYTES];

    Incoming(InputStream from, OpenSslSession session) {
      this.from = from;
      this.session = session;
    }

    @Override
    public int read() throws IOException {
      var one = new byte[1];
      return read(one, 0, 1) < 0 ? OpenSslSession.END : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      int count = length == 0 ? 0 : session.read(into, offset, length);
      while (count == 0 && length > 0) {
        count =
            receive(from, session, bytes) ? session.read(into, offset, length) : OpenSslSession.END;
      }
      return count;
    }
  }

  /** Written by one thread. What OpenSSL answers while it reads leaves with the next write. */
  private static final class Outgoing extends OutputStream {
    private final OutputStream to;
    private final OpenSslSession session;

    Outgoing(OutputStream to, OpenSslSession session) {
      this.to = to;
      this.session = session;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int done = 0; done < length; done += OpenSslSession.RECORD_BYTES) {
        int next = Math.min(length - done, OpenSslSession.RECORD_BYTES);
        to.write(session.write(bytes, offset + done, next));
      }
    }
  }
}
