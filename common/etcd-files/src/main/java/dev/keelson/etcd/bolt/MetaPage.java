package dev.keelson.etcd.bolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;

/**
 * The entry point of a database, of which a file has two: the valid one with the higher transaction
 * counts.
 *
 * @param root page of the directory of buckets
 * @param freelist page of the list of free pages, or {@link #NO_FREELIST}
 * @param end the first page number that was never used
 * @param transaction number of the one that wrote it
 */
record MetaPage(int pageSize, long root, long freelist, long end, long transaction) {
  static final long NO_FREELIST = -1;

  /** Bytes behind the page's header. */
  static final int BYTES = 64;

  private static final int MAGIC = 0xED0CDAED;
  private static final int VERSION = 2;
  private static final int CHECKED_BYTES = 56;
  private static final long FNV_BASIS = 0xCBF29CE484222325L;
  private static final long FNV_PRIME = 0x100000001B3L;

  /** Reads it from behind the page's header; empty if it is not a valid one. */
  static Optional<MetaPage> read(byte[] page, int at) {
    if (page.length < at + BYTES) {
      return Optional.empty();
    }
    ByteBuffer bytes = ByteBuffer.wrap(page, at, BYTES).slice().order(ByteOrder.LITTLE_ENDIAN);
    boolean valid =
        bytes.getInt(0) == MAGIC
            && bytes.getInt(4) == VERSION
            && bytes.getLong(CHECKED_BYTES) == checksum(page, at);
    return valid
        ? Optional.of(
            new MetaPage(
                bytes.getInt(8),
                bytes.getLong(16),
                bytes.getLong(32),
                bytes.getLong(40),
                bytes.getLong(48)))
        : Optional.empty();
  }

  /** The content of the page behind its header. */
  byte[] encoded() {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
    bytes.putInt(MAGIC).putInt(VERSION).putInt(pageSize).putInt(0);
    bytes.putLong(root).putLong(0).putLong(freelist).putLong(end).putLong(transaction);
    bytes.putLong(checksum(bytes.array(), 0));
    return bytes.array();
  }

  /** FNV-1a with 64 bits. */
  private static long checksum(byte[] bytes, int from) {
    long hash = FNV_BASIS;
    for (int at = from; at < from + CHECKED_BYTES; at++) {
      hash = (hash ^ Byte.toUnsignedLong(bytes[at])) * FNV_PRIME;
    }
    return hash;
  }
}
