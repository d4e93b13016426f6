package dev.keelson.tls;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** One element of DER: a tag, and content that may hold further elements. */
final class DerElement {
  static final int INTEGER = 0x02;
  static final int OCTET_STRING = 0x04;
  static final int SEQUENCE = 0x30;

  /** The first of those whose meaning depends on where they stand. */
  static final int CONTEXT = 0xa0;

  private static final int LONG_FORM = 0x80;
  private static final int MAX_LENGTH_BYTES = 3;

  private final byte[] source;
  private final int start;
  private final int content;
  private final int end;

  private DerElement(byte[] source, int start, int content, int end) {
    this.source = source;
    this.start = start;
    this.content = content;
    this.end = end;
  }

  /** Whether the bytes are a single sequence, as a certificate, a key or a list is. */
  static boolean isOne(byte[] bytes) {
    try {
      return bytes.length > 0
          && bytes[0] == SEQUENCE
          && at(bytes, 0, bytes.length).end == bytes.length;
    } catch (IOException e) {
      return false;
    }
  }

  /** The only element of these bytes. */
  static DerElement of(byte[] bytes) throws IOException {
    var element = at(bytes, 0, bytes.length);
    if (element.end != bytes.length) {
      throw new IOException("trailing data after the DER element");
    }
    return element;
  }

  static DerElement at(byte[] source, int start, int limit) throws IOException {
    if (limit - start < 2) {
      throw endsEarly();
    }
    int content = start + 2;
    int length = source[start + 1] & 0xff;
    if (length >= LONG_FORM) {
      int count = length - LONG_FORM;
      if (count < 1 || count > MAX_LENGTH_BYTES || count > limit - content) {
        throw endsEarly();
      }
      length = 0;
      for (int i = 0; i < count; i++) {
        length = (length << 8) | (source[content++] & 0xff);
      }
    }
    if (length > limit - content) {
      throw endsEarly();
    }
    return new DerElement(source, start, content, content + length);
  }

  private static IOException endsEarly() {
    return new IOException("truncated DER element");
  }

  int tag() {
    return source[start] & 0xff;
  }

  /** The number of bytes, with tag and length. */
  int size() {
    return end - start;
  }

  boolean hasShortestLength() {
    return content == start + 2 || (end - content >= LONG_FORM && source[start + 2] != 0);
  }

  /** With tag and length. */
  byte[] encoded() {
    return Arrays.copyOfRange(source, start, end);
  }

  byte[] content() {
    return Arrays.copyOfRange(source, content, end);
  }

  List<DerElement> children() throws IOException {
    var children = new ArrayList<DerElement>();
    for (int at = content; at < end; at = children.get(children.size() - 1).end) {
      children.add(at(source, at, end));
    }
    return children;
  }
}
