package dev.keelson.system.processes;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.GZIPOutputStream;

/** What HTTP/2, HTTP/1.1 and WebSocket clients send, built by hand so that it can be incomplete. */
final class ClientBytes {
  static final int DATA = 0;
  static final int HEADERS = 1;
  static final int RESET = 3;
  static final int SETTINGS = 4;
  static final int WINDOW_UPDATE = 8;
  static final int CONTINUATION = 9;
  static final int END_STREAM = 1;
  static final int END_HEADERS = 4;
  static final int MAX_FRAME_BYTES = 16_384;

  private ClientBytes() {}

  static byte[] join(byte[]... parts) {
    var all = new ByteArrayOutputStream();
    Arrays.stream(parts).forEach(all::writeBytes);
    return all.toByteArray();
  }

  static byte[] repeat(byte[] part, int times) {
    var all = ByteBuffer.allocate(part.length * times);
    while (all.hasRemaining()) {
      all.put(part);
    }
    return all.array();
  }

  static byte[] text(String text) {
    return text.getBytes(US_ASCII);
  }

  // HTTP/2

  /**
   * Begins a connection, and acknowledges the server's settings unseen.
   *
   * @param window 0 keeps responses in their streams; a large one moves them to the socket
   */
  static byte[] preface(int window) {
    return join(
        text("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
        frame(SETTINGS, 0, 0, ByteBuffer.allocate(6).putShort((short) 4).putInt(window).array()),
        frame(SETTINGS, 1, 0, new byte[0]),
        frame(WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(1 << 30).array()));
  }

  static byte[] frame(int type, int flags, int stream, byte[] payload) {
    return ByteBuffer.allocate(9 + payload.length)
        .putInt(payload.length << 8 | type)
        .put((byte) flags)
        .putInt(stream)
        .put(payload)
        .array();
  }

  /** The headers of a gRPC call, with more names and values. */
  static byte[] call(int stream, String method, String... more) {
    var grpc = fields("content-type", "application/grpc", "grpc-encoding", "gzip");
    return frame(HEADERS, END_HEADERS, stream, join(head("POST", method), grpc, fields(more)));
  }

  static byte[] request(int stream, String method, String path, int flags) {
    return frame(HEADERS, END_HEADERS | flags, stream, head(method, path));
  }

  private static byte[] head(String method, String path) {
    return fields(":method", method, ":scheme", "http", ":path", path, ":authority", "localhost");
  }

  /** Names and values as HPACK literals. */
  static byte[] fields(String... namesAndValues) {
    var block = new ByteArrayOutputStream();
    for (int i = 0; i < namesAndValues.length; i++) {
      if (i % 2 == 0) {
        block.write(0);
      }
      int length = namesAndValues[i].length();
      block.write(Math.min(length, 127));
      if (length >= 127) {
        block.writeBytes(varint(length - 127));
      }
      block.writeBytes(text(namesAndValues[i]));
    }
    return block.toByteArray();
  }

  static byte[] varint(int value) {
    var bytes = new ByteArrayOutputStream();
    int rest = value;
    for (; rest > 127; rest >>>= 7) {
      bytes.write(rest | 128);
    }
    bytes.write(rest);
    return bytes.toByteArray();
  }

  static byte[] data(int stream, byte[] body, boolean last) {
    var frames = new ByteArrayOutputStream(body.length + 1024);
    for (int from = 0; from < body.length; from += MAX_FRAME_BYTES) {
      int to = Math.min(body.length, from + MAX_FRAME_BYTES);
      int flags = last && to == body.length ? END_STREAM : 0;
      frames.writeBytes(frame(DATA, flags, stream, Arrays.copyOfRange(body, from, to)));
    }
    return frames.toByteArray();
  }

  /** A gRPC message with its prefix. */
  static byte[] message(byte[] content, boolean compressed) {
    byte[] body = compressed ? gzip(content) : content;
    return ByteBuffer.allocate(5 + body.length)
        .put((byte) (compressed ? 1 : 0))
        .putInt(body.length)
        .put(body)
        .array();
  }

  private static byte[] gzip(byte[] content) {
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      out.write(content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  // HTTP/1.1 and WebSockets

  /** A POST whose body may be shorter than announced. */
  static byte[] post(String path, int announced, String body) {
    return text(
        "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(path, announced, body));
  }

  static byte[] post(String path, String body) {
    return post(path, body.length(), body);
  }

  static byte[] upgrade(String path) {
    return text(
        """
        GET %s HTTP/1.1\r
        Host: localhost\r
        Connection: Upgrade\r
        Upgrade: websocket\r
        Sec-WebSocket-Version: 13\r
        Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r
        \r
        """
            .formatted(path));
  }

  /**
   * A WebSocket frame with a mask of zeros.
   *
   * @param first its opcode, with 0x80 for a final frame
   */
  static byte[] socketFrame(int first, byte[] payload) {
    var frame = ByteBuffer.allocate(14 + payload.length).put((byte) first);
    if (payload.length < 126) {
      frame.put((byte) (0x80 | payload.length));
    } else if (payload.length <= 0xffff) {
      frame.put((byte) 0xfe).putShort((short) payload.length);
    } else {
      frame.put((byte) 0xff).putLong(payload.length);
    }
    frame.putInt(0).put(payload);
    return Arrays.copyOf(frame.array(), frame.position());
  }
}
