package dev.keelson.client;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;

/**
 * An immutable byte string, used for keys and values. Byte strings are ordered like the keys in the
 * store: lexicographically, by unsigned byte value.
 */
public final class Bytes implements Comparable<Bytes> {
  /** The empty byte string, which is a valid value but not a valid key. */
  public static final Bytes EMPTY = new Bytes(ByteString.EMPTY);

  private final ByteString content;

  private Bytes(ByteString content) {
    this.content = content;
  }

  /** Returns the UTF-8 encoding of the given string. */
  public static Bytes of(String text) {
    return new Bytes(ByteString.copyFromUtf8(requireNonNull(text, "the text is null")));
  }

  /** Returns a byte string that contains a copy of the given array. */
  public static Bytes copyOf(byte[] array) {
    return new Bytes(ByteString.copyFrom(array));
  }

  /** Returns a byte string that wraps the given content without copying it. */
  public static Bytes of(ByteString content) {
    return content.isEmpty() ? EMPTY : new Bytes(content);
  }

  /** Returns these bytes decoded as UTF-8. */
  public String utf8() {
    return content.toString(StandardCharsets.UTF_8);
  }

  /** Returns a copy of these bytes in a new array. */
  public byte[] toByteArray() {
    return content.toByteArray();
  }

  /** Returns these bytes as a {@link ByteString}, without copying them. */
  public ByteString toByteString() {
    return content;
  }

  /** Returns the number of bytes. */
  public int size() {
    return content.size();
  }

  /** Returns whether the size is zero. */
  public boolean isEmpty() {
    return content.isEmpty();
  }

  /** Returns whether these bytes begin with the prefix. */
  public boolean startsWith(Bytes prefix) {
    return content.startsWith(prefix.content);
  }

  /** Returns these bytes followed by the given bytes. */
  public Bytes plus(Bytes more) {
    return new Bytes(content.concat(more.content));
  }

  /** Returns these bytes followed by the UTF-8 encoding of the string. */
  public Bytes plus(String more) {
    return plus(of(more));
  }

  /** Returns the bytes that follow the first {@code count} bytes. */
  public Bytes from(int count) {
    return of(content.substring(count));
  }

  @Override
  public int compareTo(Bytes other) {
    return ByteString.unsignedLexicographicalComparator().compare(content, other.content);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes bytes && content.equals(bytes.content);
  }

  @Override
  public int hashCode() {
    return content.hashCode();
  }

  /**
   * Returns a readable form for logs and error messages: the text if the bytes are valid UTF-8,
   * otherwise hexadecimal digits. Do not use the result as an encoding.
   */
  @Override
  public String toString() {
    return content.isValidUtf8() ? content.toStringUtf8() : "0x" + hex();
  }

  private String hex() {
    var text = new StringBuilder(2 * size());
    for (byte one : toByteArray()) {
      text.append(Character.forDigit((one >> 4) & 0xf, 16))
          .append(Character.forDigit(one & 0xf, 16));
    }
    return text.toString();
  }
}
