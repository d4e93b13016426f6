package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.Invariant;

/**
 * Encodes a KeyValue as mvccpb.KeyValue, byte for byte: fields in the order of their numbers, zeros
 * left out. HashKV covers these bytes (C13), so they are stored as they are.
 */
final class KeyValueCodec {
  private static final int KEY = 1 << 3 | 2;
  private static final int CREATE_REVISION = 2 << 3;
  private static final int MOD_REVISION = 3 << 3;
  private static final int VERSION = 4 << 3;
  private static final int VALUE = 5 << 3 | 2;
  private static final int LEASE = 6 << 3;
  private static final int KVS_OF_RESPONSE = 2 << 3 | 2;

  private KeyValueCodec() {}

  static int size(KeyValue kv) {
    return bytesSize(kv.key())
        + numberSize(kv.createRevision())
        + numberSize(kv.modRevision())
        + numberSize(kv.version())
        + bytesSize(kv.value())
        + numberSize(kv.lease());
  }

  /** Writes the encoding and returns the position after it. */
  static int write(byte[] target, int at, KeyValue kv) {
    var value = kv.value();
    int valueAt = writeAroundValue(target, at, kv, value.length());
    if (!value.isEmpty()) {
      System.arraycopy(
          value.backingArray(), value.backingOffset(), target, valueAt, value.length());
    }
    return valueAt + value.length() + numberSize(kv.lease());
  }

  /** Writes the encoding with a gap for a value of this length, and returns the gap's position. */
  static int writeAroundValue(byte[] target, int at, KeyValue kv, int valueLength) {
    int next = writeBytes(target, at, KEY, kv.key());
    next = writeNumber(target, next, CREATE_REVISION, kv.createRevision());
    next = writeNumber(target, next, MOD_REVISION, kv.modRevision());
    next = writeNumber(target, next, VERSION, kv.version());
    next = writeNumber(target, next, VALUE, valueLength);
    writeNumber(target, next + valueLength, LEASE, kv.lease());
    return next;
  }

  /** The length of an element of {@link EncodedRange} whose key-value has this size. */
  static int fieldSize(int size) {
    return 1 + Varint.size(size) + size;
  }

  /** Writes the tag and the length of such an element, and returns the position after them. */
  static int beginField(byte[] target, int at, int size) {
    target[at] = KVS_OF_RESPONSE;
    return Varint.write(target, at + 1, size);
  }

  /** Writes a whole element, and returns the position after it. */
  static int writeField(byte[] target, int at, KeyValue kv) {
    return write(target, beginField(target, at, size(kv)), kv);
  }

  static byte[] encode(KeyValue kv) {
    byte[] encoded = new byte[size(kv)];
    write(encoded, 0, kv);
    return encoded;
  }

  /** Decodes what {@link #write} wrote; key and value are views of the source. */
  static KeyValue decode(byte[] source, int from, int to) {
    var cursor = new ByteCursor(source, from, to);
    Bytes key = Bytes.EMPTY;
    Bytes value = Bytes.EMPTY;
    long createRevision = 0;
    long modRevision = 0;
    long version = 0;
    long lease = 0;
    while (cursor.hasNext()) {
      int tag = cursor.next();
      switch (tag) {
        case KEY -> key = cursor.bytes(cursor.varint());
        case CREATE_REVISION -> createRevision = cursor.varint();
        case MOD_REVISION -> modRevision = cursor.varint();
        case VERSION -> version = cursor.varint();
        case VALUE -> value = cursor.bytes(cursor.varint());
        case LEASE -> lease = cursor.varint();
        default -> Invariant.check(false, "a stored KeyValue has an unknown field tag %d", tag);
      }
    }
    return new KeyValue(key, createRevision, modRevision, version, value, lease);
  }

  private static int bytesSize(Bytes bytes) {
    return bytes.isEmpty() ? 0 : 1 + Varint.size(bytes.length()) + bytes.length();
  }

  private static int numberSize(long value) {
    return value == 0 ? 0 : 1 + Varint.size(value);
  }

  private static int writeBytes(byte[] target, int at, int tag, Bytes bytes) {
    if (bytes.isEmpty()) {
      return at;
    }
    target[at] = (byte) tag;
    int next = Varint.write(target, at + 1, bytes.length());
    System.arraycopy(bytes.backingArray(), bytes.backingOffset(), target, next, bytes.length());
    return next + bytes.length();
  }

  private static int writeNumber(byte[] target, int at, int tag, long value) {
    if (value == 0) {
      return at;
    }
    target[at] = (byte) tag;
    return Varint.write(target, at + 1, value);
  }
}
