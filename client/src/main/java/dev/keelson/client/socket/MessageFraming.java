package dev.keelson.client.socket;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;

/** Assembles gRPC messages, each of which has a prefix with its length. */
final class MessageFraming {
  private static final int PREFIX_BYTES = 5;

  /** The largest buffer before any bytes have arrived: the length is only the server's claim. */
  private static final int FIRST_BYTES = 1 << 20;

  private final Queue<byte[]> complete = new ArrayDeque<>();
  private final ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
  private ByteBuffer message = ByteBuffer.allocate(0);
  private int length;

  static ByteBuffer framed(byte[] message) {
    var framed = ByteBuffer.allocate(PREFIX_BYTES + message.length);
    return framed.put((byte) 0).putInt(message.length).put(message).flip(); // 0: not compressed
  }

  void add(ByteBuffer content) throws IOException {
    while (content.hasRemaining()) {
      if (prefix.hasRemaining()) {
        move(content, prefix);
        if (!prefix.hasRemaining()) {
          begin();
        }
      } else {
        makeRoom();
        move(content, message);
      }
      if (!prefix.hasRemaining() && message.position() == length) {
        complete.add(message.array());
        prefix.clear();
      }
    }
  }

  private void begin() throws IOException {
    if (prefix.get(0) != 0) {
      throw new IOException("received a compressed response, but compression was not requested");
    }
    length = prefix.getInt(1);
    if (length < 0) {
      throw new IOException("the response exceeds the limit of 2 GiB");
    }
    message = ByteBuffer.allocate(Math.min(length, FIRST_BYTES));
  }

  private void makeRoom() {
    if (!message.hasRemaining()) {
      int size = (int) Math.min(length, 2L * message.capacity());
      message = ByteBuffer.allocate(size).put(message.flip());
    }
  }

  private static void move(ByteBuffer from, ByteBuffer to) {
    int bytes = Math.min(from.remaining(), to.remaining());
    to.put(from.slice(from.position(), bytes));
    from.position(from.position() + bytes);
  }

  boolean hasNext() {
    return !complete.isEmpty();
  }

  byte[] next() {
    return complete.remove();
  }
}
