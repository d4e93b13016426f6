package dev.keelson.server.api.port;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A client that speaks HTTP/2 by hand, and so can stop in the middle of a message. */
public final class RawHttp2 implements AutoCloseable {
  private static final int HEADER_BYTES = 9;
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int GO_AWAY = 7;
  private static final int ACK = 1;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;

  private final Socket socket;
  private final OutputStream out;
  private int nextStream = 1;

  public RawHttp2(InetSocketAddress address) throws IOException {
    socket = new Socket(address.getAddress(), address.getPort());
    socket.setSoTimeout(60_000);
    out = socket.getOutputStream();
    out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    out.write(frame(SETTINGS, 0, 0, new byte[0]));
  }

  /** Says how large a table the server may refer to in its headers. */
  public void allowHeaderTable(int bytes) throws IOException {
    var setting = new ByteArrayOutputStream();
    var writer = new DataOutputStream(setting);
    writer.writeShort(1);
    writer.writeInt(bytes);
    out.write(frame(SETTINGS, 0, 0, setting.toByteArray()));
  }

  /** Opens a call of a method, with more headers than it must have: names and values. */
  public int begin(String path, String... more) throws IOException {
    int stream = nextStream;
    nextStream += 2;
    out.write(frame(HEADERS, END_HEADERS, stream, headers(path, more)));
    return stream;
  }

  /** Opens a Put, announces a message, and sends the first bytes of it. */
  public int beginPut(int announced, int sent) throws IOException {
    int stream = begin("/etcdserverpb.KV/Put");
    var data = new ByteArrayOutputStream();
    var writer = new DataOutputStream(data);
    writer.writeByte(0);
    writer.writeInt(announced);
    writer.write(new byte[sent]);
    out.write(frame(DATA, 0, stream, data.toByteArray()));
    return stream;
  }

  public void send(int stream, byte[] data) throws IOException {
    out.write(frame(DATA, 0, stream, data));
  }

  public void endStream(int stream) throws IOException {
    out.write(frame(DATA, END_STREAM, stream, new byte[0]));
  }

  /** The payload of the next headers that end a stream, as text: literals stand in it readable. */
  public String awaitTrailers() throws IOException {
    return new String(awaitHeaders(true), StandardCharsets.ISO_8859_1);
  }

  /** The payload of the next headers; perhaps only of those that end a stream. */
  public byte[] awaitHeaders(boolean last) throws IOException {
    var in = new DataInputStream(socket.getInputStream());
    while (true) {
      int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
      int type = in.readUnsignedByte();
      int flags = in.readUnsignedByte();
      in.readInt();
      byte[] payload = in.readNBytes(length);
      if (type == HEADERS && (!last || (flags & END_STREAM) != 0)) {
        return payload;
      }
    }
  }

  /** Pings; false if the server says goodbye instead of answering. */
  boolean ping() throws IOException {
    out.write(frame(PING, 0, 0, new byte[8]));
    var in = new DataInputStream(socket.getInputStream());
    while (true) {
      int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
      int type = in.readUnsignedByte();
      int flags = in.readUnsignedByte();
      in.readInt();
      in.readNBytes(length);
      if (type == GO_AWAY || (type == PING && (flags & ACK) != 0)) {
        return type == PING;
      }
    }
  }

  /** Pings all at once; what the server says when it has had enough of that. */
  String pingUntilGoodbye(int pings) throws IOException {
    // In one piece: the server may hang up at any of them, and would not read those that come
    // later.
    byte[] ping = frame(PING, 0, 0, new byte[8]);
    var all = ByteBuffer.allocate(pings * ping.length);
    while (all.hasRemaining()) {
      all.put(ping);
    }
    out.write(all.array());
    var in = new DataInputStream(socket.getInputStream());
    while (true) {
      int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
      int type = in.readUnsignedByte();
      in.readUnsignedByte();
      in.readInt();
      byte[] payload = in.readNBytes(length);
      if (type == GO_AWAY) {
        return new String(payload, StandardCharsets.ISO_8859_1);
      }
    }
  }

  /** Reads without an answer to anything, until the server closes the connection. */
  void awaitEnd() throws IOException {
    socket.getInputStream().transferTo(OutputStream.nullOutputStream());
  }

  private static byte[] frame(int type, int flags, int stream, byte[] payload) {
    return ByteBuffer.allocate(HEADER_BYTES + payload.length)
        .putInt(payload.length << 8 | type)
        .put((byte) flags)
        .putInt(stream)
        .put(payload)
        .array();
  }

  private static byte[] headers(String path, String... more) {
    var block = new ByteArrayOutputStream();
    literal(block, ":method", "POST");
    literal(block, ":scheme", "http");
    literal(block, ":path", path);
    literal(block, ":authority", "x");
    literal(block, "content-type", "application/grpc");
    literal(block, "te", "trailers");
    for (int pair = 0; pair < more.length; pair += 2) {
      literal(block, more[pair], more[pair + 1]);
    }
    return block.toByteArray();
  }

  private static void literal(ByteArrayOutputStream block, String name, String value) {
    block.write(0);
    for (var text : new String[] {name, value}) {
      block.write(text.length());
      block.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
