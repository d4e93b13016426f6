package dev.keelson.server.api.port;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * An HTTP/2 client that sends any frame and records what each stream receives. It compresses
 * headers with the dynamic table and respects the connection's window, so it notices when the
 * server loses track of either.
 */
final class FrameClient implements AutoCloseable {
  static final int MAX_FRAME_BYTES = 16_384;
  private static final int END_STREAM = 1;
  private static final int ACK = 1;
  private static final int END_HEADERS = 4;

  /** What the server has sent on one stream. */
  static final class Received {
    final Map<String, String> headers = new HashMap<>();
    final ByteArrayOutputStream data = new ByteArrayOutputStream();
    final List<Http2Error> resets = new ArrayList<>();
    boolean ended;

    /** The HTTP status with the gRPC status and message, or else the code of the reset. */
    String outcome() {
      return headers.isEmpty()
          ? resets.getFirst().name()
          : String.join(
                  " ",
                  headers.get(":status"),
                  headers.getOrDefault("grpc-status", ""),
                  headers.getOrDefault("grpc-message", ""))
              .strip();
    }

    byte[] message() {
      return Arrays.copyOfRange(data.toByteArray(), 5, data.size());
    }
  }

  final Map<Integer, Received> streams = new HashMap<>();

  /** The code and the text of each GOAWAY. */
  final List<String> goAways = new ArrayList<>();

  /** The last stream that the newest GOAWAY accepts. */
  int lastAccepted = -1;

  byte[] lastPing = {};
  boolean holdsNextFrame;

  private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
  private final Socket socket;
  private final DataInputStream in;
  private final Http2HeadersEncoder encoder =
      new DefaultHttp2HeadersEncoder(Http2HeadersEncoder.NEVER_SENSITIVE, true);
  private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();
  private int nextStream = 1;
  private long window = 65_535;
  private int settingsAcks;

  FrameClient(InetSocketAddress address) throws IOException {
    socket = new Socket(address.getAddress(), address.getPort());
    socket.setSoTimeout(60_000);
    socket.setTcpNoDelay(true);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1));
    sync();
  }

  static Http2Headers call(String path) {
    return new DefaultHttp2Headers(false)
        .method("POST")
        .scheme("http")
        .authority("localhost")
        .path(path)
        .add("content-type", "application/grpc")
        .add("te", "trailers");
  }

  static byte[] framed(MessageLite message) {
    int size = message.getSerializedSize();
    return ByteBuffer.allocate(5 + size)
        .put((byte) 0)
        .putInt(size)
        .put(message.toByteArray())
        .array();
  }

  static byte[] int32(long value) {
    return ByteBuffer.allocate(4).putInt((int) value).array();
  }

  int newStream() {
    nextStream += 2;
    return nextStream - 2;
  }

  int open(Http2Headers headers) throws IOException {
    int stream = newStream();
    headers(stream, headers, false);
    return stream;
  }

  void headers(int stream, Http2Headers headers, boolean last) throws IOException {
    var block = Unpooled.buffer();
    try {
      encoder.encodeHeaders(stream, headers, block);
    } catch (Http2Exception e) {
      throw new IOException(e);
    }
    int type = Http2FrameTypes.HEADERS;
    int flags = last ? END_STREAM : 0;
    do {
      var part = block.readSlice(Math.min(block.readableBytes(), MAX_FRAME_BYTES));
      frame(
          type, flags | (block.isReadable() ? 0 : END_HEADERS), stream, ByteBufUtil.getBytes(part));
      type = Http2FrameTypes.CONTINUATION;
      flags = 0;
    } while (block.isReadable());
  }

  void data(int stream, byte[] bytes, boolean last) throws IOException {
    await(() -> window >= bytes.length);
    window -= bytes.length;
    frame(Http2FrameTypes.DATA, last ? END_STREAM : 0, stream, bytes);
  }

  void frame(int type, int flags, int stream, byte[] payload) throws IOException {
    var frame = ByteBuffer.allocate(9 + payload.length).putInt(payload.length << 8 | type);
    unsent.writeBytes(frame.put((byte) flags).putInt(stream).put(payload).array());
    if (!holdsNextFrame) {
      unsent.writeTo(socket.getOutputStream());
      unsent.reset();
    }
    holdsNextFrame = false;
  }

  /** Returns once the server has processed everything that was sent. */
  void sync() throws IOException {
    int before = settingsAcks;
    frame(Http2FrameTypes.SETTINGS, 0, 0, new byte[0]);
    await(() -> settingsAcks > before);
  }

  Received received(int stream) {
    return streams.computeIfAbsent(stream, _ -> new Received());
  }

  Received awaitEnd(int stream) throws IOException {
    var received = received(stream);
    await(() -> received.ended);
    return received;
  }

  String awaitGoAway() throws IOException {
    int before = goAways.size();
    await(() -> goAways.size() > before);
    return goAways.getLast();
  }

  void await(BooleanSupplier condition) throws IOException {
    try {
      while (!condition.getAsBoolean()) {
        readFrame();
      }
    } catch (IOException | Http2Exception e) {
      throw new IOException("the connection failed; GOAWAY: " + goAways, e);
    }
  }

  private void readFrame() throws IOException, Http2Exception {
    int lengthAndType = in.readInt();
    int flags = in.readUnsignedByte();
    int id = in.readInt();
    byte[] bytes = in.readNBytes(lengthAndType >>> 8);
    var payload = Unpooled.wrappedBuffer(bytes);
    var stream = received(id);
    switch ((byte) lengthAndType) {
      case Http2FrameTypes.HEADERS -> {
        for (var header : decoder.decodeHeaders(id, payload)) {
          stream.headers.put(header.getKey().toString(), header.getValue().toString());
        }
        stream.ended |= (flags & END_STREAM) != 0;
      }
      case Http2FrameTypes.DATA -> {
        stream.data.writeBytes(bytes);
        stream.ended |= (flags & END_STREAM) != 0;
        if (bytes.length > 0) {
          frame(Http2FrameTypes.WINDOW_UPDATE, 0, 0, int32(bytes.length));
        }
      }
      case Http2FrameTypes.RST_STREAM -> {
        stream.resets.add(Http2Error.valueOf(payload.readInt()));
        stream.ended = true;
      }
      case Http2FrameTypes.SETTINGS -> {
        if ((flags & ACK) == 0) {
          frame(Http2FrameTypes.SETTINGS, ACK, 0, new byte[0]);
        } else {
          settingsAcks++;
        }
      }
      case Http2FrameTypes.WINDOW_UPDATE -> window += id == 0 ? payload.readInt() : 0;
      case Http2FrameTypes.PING -> lastPing = bytes;
      case Http2FrameTypes.GO_AWAY -> {
        lastAccepted = payload.readInt();
        goAways.add(Http2Error.valueOf(payload.readInt()) + " " + payload.toString(ISO_8859_1));
      }
      default -> {}
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
