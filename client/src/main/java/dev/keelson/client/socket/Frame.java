package dev.keelson.client.socket;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A frame of HTTP/2 (RFC 9113, 4.1).
 *
 * @param stream 0 for the connection
 */
record Frame(int type, int flags, int stream, ByteBuffer payload) {
  static final int DATA = 0;
  static final int HEADERS = 1;
  static final int RST_STREAM = 3;
  static final int SETTINGS = 4;
  static final int PING = 6;
  static final int GOAWAY = 7;
  static final int WINDOW_UPDATE = 8;
  static final int CONTINUATION = 9;

  static final int END_STREAM = 1;
  static final int ACK = 1;
  static final int END_HEADERS = 4;
  static final int PADDED = 8;
  static final int PRIORITY = 32;

  /** The largest payload that each side must accept, and the largest that this client sends. */
  static final int MAX_PAYLOAD_BYTES = 16_384;

  /** The largest that it allows: each frame that is read passes from one thread to another. */
  static final int MAX_READ_BYTES = 256 << 10;

  private static final int HEAD_BYTES = 9;
  private static final int PRIORITY_BYTES = 5;

  boolean has(int flag) {
    return (flags & flag) != 0;
  }

  static Frame read(DataInputStream in) throws IOException {
    int lengthAndType = in.readInt();
    int length = lengthAndType >>> 8;
    int flags = in.readUnsignedByte();
    int stream = in.readInt() & Integer.MAX_VALUE;
    if (length > MAX_READ_BYTES) {
      throw new IOException(
          "the server does not use the gRPC protocol; check the port, and whether it needs TLS");
    }
    byte[] payload = new byte[length];
    if (in.readNBytes(payload, 0, length) < length) {
      throw new EOFException("connection closed in the middle of an HTTP/2 frame");
    }
    return new Frame(lengthAndType & 0xff, flags, stream, ByteBuffer.wrap(payload));
  }

  /** The payload of a DATA or HEADERS frame without padding and priority. */
  ByteBuffer content() throws IOException {
    ByteBuffer content = payload.duplicate();
    int padding = has(PADDED) ? Byte.toUnsignedInt(content.get()) : 0;
    int skipped = type == HEADERS && has(PRIORITY) ? PRIORITY_BYTES : 0;
    if (padding + skipped > content.remaining()) {
      throw new IOException("malformed HTTP/2 frame: padding exceeds the payload");
    }
    return content.position(content.position() + skipped).limit(content.limit() - padding);
  }

  byte[] bytes() {
    ByteBuffer content = payload.duplicate();
    var all = ByteBuffer.allocate(HEAD_BYTES + content.remaining());
    all.putInt((content.remaining() << 8) | type).put((byte) flags).putInt(stream).put(content);
    return all.array();
  }
}
