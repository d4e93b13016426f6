package dev.keelson.client.socket;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads headers (RFC 7541). The server was told to use no dynamic table, and a gRPC client needs
 * only the HTTP status of the static one.
 */
final class HeaderReader {
  static final String STATUS = ":status";

  private static final int STATIC_ENTRIES = 61;
  private static final int FIRST_STATUS = 8;
  private static final List<String> STATUSES =
      List.of("200", "204", "206", "304", "400", "404", "500");
  private static final int MOST_SHIFTS = 28;

  private final ByteBuffer block;
  private final Map<String, String> headers = new HashMap<>();

  private HeaderReader(ByteBuffer block) {
    this.block = block;
  }

  static Map<String, String> read(ByteBuffer block) throws IOException {
    var reader = new HeaderReader(block);
    try {
      while (reader.block.hasRemaining()) {
        reader.next();
      }
    } catch (BufferUnderflowException e) {
      throw new IOException("malformed HTTP/2 headers: truncated field", e);
    }
    return reader.headers;
  }

  private void next() throws IOException {
    int first = Byte.toUnsignedInt(block.get());
    if ((first & 0x80) != 0) { // indexed: name and value
      int index = integer(first, 7);
      headers.put(name(index), isStatus(index) ? STATUSES.get(index - FIRST_STATUS) : "");
    } else if ((first & 0xe0) == 0x20) {
      integer(first, 5); // the size of the dynamic table, which is not used
    } else {
      int index = integer(first, (first & 0x40) != 0 ? 6 : 4);
      String name = index == 0 ? text() : name(index);
      headers.put(name, text());
    }
  }

  private static boolean isStatus(int index) {
    return index >= FIRST_STATUS && index < FIRST_STATUS + STATUSES.size();
  }

  private static String name(int index) throws IOException {
    if (index == 0 || index > STATIC_ENTRIES) {
      throw new IOException("malformed HTTP/2 headers: invalid table index");
    }
    return isStatus(index) ? STATUS : "#" + index;
  }

  private String text() throws IOException {
    int first = Byte.toUnsignedInt(block.get());
    int length = integer(first, 7);
    if (length > block.remaining()) {
      throw new IOException("malformed HTTP/2 headers: truncated string");
    }
    byte[] bytes = new byte[length];
    block.get(bytes);
    byte[] plain = (first & 0x80) != 0 ? Huffman.decode(bytes) : bytes;
    return new String(plain, StandardCharsets.UTF_8);
  }

  private int integer(int first, int prefixBits) throws IOException {
    int most = (1 << prefixBits) - 1;
    int value = first & most;
    if (value < most) {
      return value;
    }
    long sum = value;
    for (int shift = 0; shift <= MOST_SHIFTS; shift += 7) {
      int more = Byte.toUnsignedInt(block.get());
      sum += (long) (more & 0x7f) << shift;
      if ((more & 0x80) == 0) {
        return Math.toIntExact(Math.min(sum, Integer.MAX_VALUE));
      }
    }
    throw new IOException("malformed HTTP/2 headers: integer overflow");
  }
}
