package dev.keelson.storage.mvcc.engine;

import dev.keelson.raft.Invariant;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes to several families that take effect together. Encoded as RocksDB's own write batch, so
 * that it crosses into native code in one call. A large one is kept in pieces, which are not copied
 * again as it grows. Not thread-safe; {@link #clear} allows using it again.
 */
public final class EngineBatch {
  // RocksDB's write_batch.cc: 8 bytes sequence, 4 bytes count, then tagged records.
  private static final int HEADER_BYTES = 12;
  private static final byte TAG_DELETE = 0x0;
  private static final byte TAG_PUT = 0x1;
  private static final byte TAG_FAMILY_DELETE = 0x4;
  private static final byte TAG_FAMILY_PUT = 0x5;

  private static final int INITIAL_BYTES = 4 << 10;
  private static final int PIECE_BYTES = 4 << 20;

  private static final int MAX_BYTES = 2_000 << 20;
  private static final int MAX_LENGTH_BYTES = 5;

  // Above both sizes, the copies of a whole batch cost more than a native call for each write.
  private static final int LARGE_BATCH_BYTES = 64 << 10;
  private static final int LARGE_WRITE_BYTES = 512;

  /** The records before those in the buffer. */
  private final List<Piece> pieces = new ArrayList<>();

  private int piecesBytes;
  private byte[] buffer;
  private int size = HEADER_BYTES;
  private int count;
  private int keyAt;
  private int valueAt;

  public EngineBatch() {
    this(new byte[INITIAL_BYTES]);
  }

  private EngineBatch(byte[] buffer) {
    this.buffer = buffer;
  }

  /** Visits the writes in order. */
  public interface Visitor {
    void put(Family family, byte[] key, byte[] value);

    /** Replaces {@link #put} for a value of several MiB, which is passed without a copy. */
    default void putLarge(Family family, byte[] key, ByteBuffer value) {
      var copy = new byte[value.remaining()];
      value.get(copy);
      put(family, key, copy);
    }

    void delete(Family family, byte[] key);
  }

  public void put(Family family, byte[] key, byte[] value) {
    reserve(family, key.length, value.length);
    System.arraycopy(key, 0, buffer, keyAt, key.length);
    System.arraycopy(value, 0, buffer, valueAt, value.length);
  }

  public void delete(Family family, byte[] key) {
    grow(2 + MAX_LENGTH_BYTES + key.length);
    writeTag(family, TAG_DELETE, TAG_FAMILY_DELETE);
    writeLength(key.length);
    System.arraycopy(key, 0, buffer, size, key.length);
    size += key.length;
    count++;
  }

  /**
   * Adds a put without key and value. The caller writes these into {@link #array} at {@link #keyAt}
   * and {@link #valueAt}, before any other call.
   */
  public void reserve(Family family, int keyLength, int valueLength) {
    grow(2 + 2 * MAX_LENGTH_BYTES + keyLength + valueLength);
    writeTag(family, TAG_PUT, TAG_FAMILY_PUT);
    writeLength(keyLength);
    keyAt = size;
    size += keyLength;
    writeLength(valueLength);
    valueAt = size;
    size += valueLength;
    count++;
  }

  /** The array for reserved keys and values; replaced by the next addition. */
  public byte[] array() {
    return buffer;
  }

  public int keyAt() {
    return keyAt;
  }

  public int valueAt() {
    return valueAt;
  }

  public boolean isEmpty() {
    return count == 0;
  }

  public int sizeBytes() {
    return piecesBytes + size;
  }

  /**
   * Whether to pass the writes one by one. {@link #serialized} and RocksDB together copy a batch
   * three times. That causes page faults, and may exhaust a small heap.
   */
  boolean isLarge() {
    return sizeBytes() > PIECE_BYTES
        || (sizeBytes() > LARGE_BATCH_BYTES && sizeBytes() / count > LARGE_WRITE_BYTES);
  }

  public void clear() {
    if (buffer.length > PIECE_BYTES) {
      buffer = new byte[INITIAL_BYTES];
    }
    pieces.clear();
    piecesBytes = 0;
    size = HEADER_BYTES;
    count = 0;
  }

  /** The batch in RocksDB's format. */
  byte[] serialized() {
    var copy = ByteBuffer.allocate(sizeBytes()).order(ByteOrder.LITTLE_ENDIAN);
    copy.putLong(0).putInt(count);
    pieces.forEach(piece -> copy.put(piece.array, HEADER_BYTES, piece.end - HEADER_BYTES));
    return copy.put(buffer, HEADER_BYTES, size - HEADER_BYTES).array();
  }

  /** Parses what {@link #serialized} returned. */
  static EngineBatch parse(byte[] serialized) {
    var batch = new EngineBatch(serialized.clone());
    batch.size = serialized.length;
    for (int i = 0; i < 4; i++) {
      batch.count |= (serialized[8 + i] & 0xff) << (8 * i);
    }
    return batch;
  }

  /** Shows every write, in order. */
  public void forEach(Visitor visitor) {
    pieces.forEach(piece -> visit(new Cursor(piece.array, HEADER_BYTES), piece.end, visitor));
    visit(new Cursor(buffer, HEADER_BYTES), size, visitor);
  }

  private static void visit(Cursor cursor, int end, Visitor visitor) {
    while (cursor.at < end) {
      byte tag = cursor.next();
      boolean named = tag == TAG_FAMILY_PUT || tag == TAG_FAMILY_DELETE;
      Family family = named ? Family.byNumber().get(cursor.next()) : Family.META;
      byte[] key = cursor.bytes(cursor.length());
      if (tag == TAG_DELETE || tag == TAG_FAMILY_DELETE) {
        visitor.delete(family, key);
        continue;
      }
      int length = cursor.length();
      if (length > PIECE_BYTES) {
        visitor.putLarge(family, key, cursor.view(length));
      } else {
        visitor.put(family, key, cursor.bytes(length));
      }
    }
  }

  private void writeTag(Family family, byte plain, byte named) {
    if (family == Family.META) {
      buffer[size++] = plain;
    } else {
      buffer[size++] = named;
      buffer[size++] = (byte) family.number();
    }
  }

  private void writeLength(int length) {
    int rest = length;
    while ((rest & ~0x7f) != 0) {
      buffer[size++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    buffer[size++] = (byte) rest;
  }

  private void grow(int added) {
    if (added <= buffer.length - size) {
      return;
    }
    long total = (long) sizeBytes() + added;
    Invariant.check(total <= MAX_BYTES, "a batch of %d bytes exceeds the size limit", total);
    if (size + added > PIECE_BYTES && size > HEADER_BYTES) {
      pieces.add(new Piece(buffer, size));
      buffer = new byte[Math.min(buffer.length, PIECE_BYTES)];
      piecesBytes += size - HEADER_BYTES;
      size = HEADER_BYTES;
    }
    if (size + added > buffer.length) {
      int doubled = (int) Math.min(2L * buffer.length, PIECE_BYTES);
      buffer = Arrays.copyOf(buffer, Math.max(size + added, doubled));
    }
  }

  /** A former buffer, which is kept instead of copied. */
  private static final class Piece {
    final byte[] array;
    final int end;

    Piece(byte[] array, int end) {
      this.array = array;
      this.end = end;
    }
  }

  private static final class Cursor {
    private final byte[] source;
    private int at;

    Cursor(byte[] source, int at) {
      this.source = source;
      this.at = at;
    }

    byte next() {
      return source[at++];
    }

    int length() {
      int length = 0;
      for (int shift = 0; ; shift += 7) {
        byte part = next();
        length |= (part & 0x7f) << shift;
        if (part >= 0) {
          return length;
        }
      }
    }

    byte[] bytes(int length) {
      at += length;
      return Arrays.copyOfRange(source, at - length, at);
    }

    ByteBuffer view(int length) {
      at += length;
      return ByteBuffer.wrap(source, at - length, length);
    }
  }
}
