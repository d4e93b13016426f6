package dev.keelson.server.api.gateway;

/** What some editors write before UTF-8 text; it is no part of the text (RFC 8259, section 8.1). */
final class ByteOrderMark {
  public static final int LENGTH = 3;
  private static final int BYTES = 0xefbbbf;

  private ByteOrderMark() {}

  static boolean isAtStartOf(byte[] text) {
    return text.length >= LENGTH && isByte(0, text[0]) && isByte(1, text[1]) && isByte(2, text[2]);
  }

  /** Whether this is the mark's byte at that place. */
  static boolean isByte(int place, byte value) {
    return place < LENGTH && value == (byte) (BYTES >> (8 * (LENGTH - 1 - place)));
  }
}
