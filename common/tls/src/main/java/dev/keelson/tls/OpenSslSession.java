package dev.keelson.tls;

import io.netty.internal.tcnative.Buffer;
import io.netty.internal.tcnative.SSL;
import io.netty.internal.tcnative.SSLContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Locale;

/**
 * OpenSSL's side of one connection: makes records of what the program says, and reads those that
 * arrive. It knows no socket. Thread-safe.
 */
final class OpenSslSession implements AutoCloseable {
  /** The most that a record holds. */
  static final int RECORD_BYTES = 1 << 14;

  /** Room for a record, or for all that one side says in a row during a handshake. */
  static final int NETWORK_BYTES = 1 << 16;

  /** The other side has ended the connection. */
  static final int END = -1;

  private static final String ALERT = "ALERT_";

  private final long context;
  private final long ssl;

  /** Between OpenSSL and the buffers of this class; freed with the session. */
  private final long network;

  private final ByteBuffer arrived = ByteBuffer.allocateDirect(NETWORK_BYTES).limit(0);
  private final ByteBuffer leaving = ByteBuffer.allocateDirect(NETWORK_BYTES);
  private final ByteBuffer plain = ByteBuffer.allocateDirect(RECORD_BYTES);
  private boolean closed;

  /** Takes over both, which OpenSSL has made. */
  OpenSslSession(long context, long ssl) {
    this.context = context;
    this.ssl = ssl;
    this.network = SSL.bioNewByteBuffer(ssl, NETWORK_BYTES);
  }

  /** Takes what has arrived; only when everything before it was used. */
  synchronized void arrived(byte[] bytes, int length) {
    arrived.clear().put(bytes, 0, length).flip();
  }

  /** Goes on with the handshake. Returns whether it is done; if not, it waits for an answer. */
  synchronized boolean shakeHands() throws IOException {
    requireOpen();
    offer();
    int result = SSL.doHandshake(ssl);
    int error = result > 0 ? SSL.SSL_ERROR_NONE : SSL.getError(ssl, result);
    withdraw();
    if (error != SSL.SSL_ERROR_NONE && error != SSL.SSL_ERROR_WANT_READ) {
      throw failure();
    }
    return result > 0;
  }

  /** Returns how much could be read: nothing if more must arrive first, {@link #END} at the end. */
  synchronized int read(byte[] into, int offset, int length) throws IOException {
    requireOpen();
    offer();
    int count = SSL.readFromSSL(ssl, Buffer.address(plain), Math.min(length, RECORD_BYTES));
    int error = count > 0 ? SSL.SSL_ERROR_NONE : SSL.getError(ssl, count);
    withdraw();
    if (count > 0) {
      plain.get(0, into, offset, count);
      return count;
    }
    if (error == SSL.SSL_ERROR_ZERO_RETURN) {
      return END;
    }
    if (error != SSL.SSL_ERROR_WANT_READ) {
      throw failure();
    }
    return 0;
  }

  /** Encrypts up to {@link #RECORD_BYTES}; returns what is to be sent. */
  synchronized byte[] write(byte[] bytes, int offset, int length) throws IOException {
    requireOpen();
    plain.put(0, bytes, offset, length);
    if (SSL.writeToSSL(ssl, Buffer.address(plain), length) != length) {
      throw failure();
    }
    return leaving();
  }

  /** What OpenSSL wants to be sent. */
  synchronized byte[] leaving() {
    var bytes = new byte[closed ? 0 : SSL.bioLengthNonApplication(network)];
    if (bytes.length > 0) {
      SSL.bioSetByteBuffer(network, Buffer.address(leaving), NETWORK_BYTES, true);
      int unused = SSL.bioFlushByteBuffer(network);
      SSL.bioClearByteBuffer(network);
      leaving.get(0, bytes);
    }
    return bytes;
  }

  private void offer() {
    if (arrived.hasRemaining()) {
      long address = Buffer.address(arrived) + arrived.position();
      SSL.bioSetByteBuffer(network, address, arrived.remaining(), false);
    }
  }

  private void withdraw() {
    if (arrived.hasRemaining()) {
      arrived.position(arrived.limit() - SSL.bioLengthByteBuffer(network));
      SSL.bioClearByteBuffer(network);
    }
  }

  private void requireOpen() throws IOException {
    if (closed) {
      throw new IOException("Socket closed");
    }
  }

  /** In the JDK's words, where the other side has said why it ends the connection. */
  private static IOException failure() {
    String last = String.valueOf(SSL.getLastError());
    int alert = last.indexOf(ALERT);
    return new IOException(
        alert < 0
            ? last
            : "Received fatal alert: "
                + last.substring(alert + ALERT.length()).toLowerCase(Locale.ROOT));
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      SSL.freeSSL(ssl);
      int unused = SSLContext.free(context);
    }
  }
}
