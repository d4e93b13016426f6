package dev.keelson.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Optional;

/** Reads consecutive DER elements, and rejects the alternative encodings that BER allows. */
final class DerReader {
  static final int BOOLEAN = 0x01;
  static final int BIT_STRING = 0x03;
  static final int OID = 0x06;
  static final int SET = 0x31;

  private final byte[] bytes;
  private int position;

  DerReader(byte[] bytes) {
    this.bytes = bytes;
  }

  static void require(boolean condition, String problem) throws IOException {
    if (!condition) {
      throw new IOException(problem);
    }
  }

  boolean hasNext() {
    return position < bytes.length;
  }

  boolean nextIs(int tag) {
    return hasNext() && (bytes[position] & 0xff) == tag;
  }

  DerElement next() throws IOException {
    var element = DerElement.at(bytes, position, bytes.length);
    require((element.tag() & 0x1f) != 0x1f && element.hasShortestLength(), "invalid DER encoding");
    position += element.size();
    return element;
  }

  DerElement next(int tag) throws IOException {
    require(nextIs(tag), "missing or unexpected DER element");
    return next();
  }

  /** Returns a reader for the content of the next element. */
  DerReader enter(int tag) throws IOException {
    return new DerReader(next(tag).content());
  }

  DerReader sequence() throws IOException {
    return enter(DerElement.SEQUENCE);
  }

  Optional<byte[]> optional(int tag) throws IOException {
    return nextIs(tag) ? Optional.of(next().content()) : Optional.empty();
  }

  /** Reads a boolean that is false if it is absent. */
  boolean flag() throws IOException {
    byte[] value = optional(BOOLEAN).orElse(new byte[1]);
    require(value.length == 1 && (value[0] == 0 || value[0] == -1), "invalid boolean");
    return value[0] != 0;
  }

  BigInteger integer(int tag) throws IOException {
    byte[] content = next(tag).content();
    require(content.length > 0, "empty integer");
    var value = new BigInteger(content);
    require(value.bitLength() / 8 + 1 == content.length, "integer with leading padding");
    return value;
  }

  long number(int tag) throws IOException {
    var value = integer(tag);
    require(value.bitLength() < Long.SIZE, "integer out of range");
    return value.longValue();
  }

  /** Reads a bit string, whose last byte is padded with zeros. */
  byte[] bits() throws IOException {
    byte[] content = next(BIT_STRING).content();
    require(content.length > 0 && content[0] >= 0 && content[0] < 8, "invalid bit string");
    int padding = content[content.length - 1] & ((1 << content[0]) - 1);
    require(padding == 0, "invalid bit string");
    return Arrays.copyOfRange(content, 1, content.length);
  }

  /** Reads a bit string that must consist of whole bytes, such as a key or a signature. */
  byte[] wholeBytes() throws IOException {
    byte[] content = next(BIT_STRING).content();
    require(content.length > 0 && content[0] == 0, "invalid bit string");
    return Arrays.copyOfRange(content, 1, content.length);
  }

  /** Reads an object identifier in dotted form. */
  String oid() throws IOException {
    var text = new StringBuilder();
    long arc = 0;
    byte[] content = next(OID).content();
    require(content.length > 0 && content[content.length - 1] >= 0, "invalid object identifier");
    for (byte part : content) {
      require(arc > 0 || part != (byte) 0x80, "invalid object identifier");
      arc = (arc << 7) | (part & 0x7f);
      require(arc <= Integer.MAX_VALUE, "invalid object identifier");
      if (part >= 0) {
        long first = Math.min(arc / 40, 2);
        text.append(text.isEmpty() ? first + "." + (arc - 40 * first) : "." + arc);
        arc = 0;
      }
    }
    return text.toString();
  }
}
