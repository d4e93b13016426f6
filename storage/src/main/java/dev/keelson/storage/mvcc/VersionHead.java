package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;

/**
 * Everything about a version but its key and value. Stored in LATEST for each visible key, and in
 * HISTORY for each put.
 *
 * @param main the version's mod revision; with {@code sub} it names the change that holds the value
 * @param wireBytes size of the encoded KeyValue
 * @param checksum CRC-32C of the encoded KeyValue
 */
record VersionHead(
    long main,
    int sub,
    long createRevision,
    long version,
    long lease,
    int wireBytes,
    int checksum) {

  /** Six numbers of up to ten bytes, and the checksum. */
  static final int MAX_BYTES = 64;

  /** For a key without a version. */
  static final VersionHead NONE = new VersionHead(0, 0, 0, 0, 0, 0, 0);

  int encodedLength() {
    return Varint.size(main)
        + Varint.size(sub)
        + Varint.size(createRevision)
        + Varint.size(version)
        + Varint.size(lease)
        + Varint.size(wireBytes)
        + Integer.BYTES;
  }

  void write(byte[] target, int at) {
    int next = Varint.write(target, at, main);
    next = Varint.write(target, next, sub);
    next = Varint.write(target, next, createRevision);
    next = Varint.write(target, next, version);
    next = Varint.write(target, next, lease);
    next = Varint.write(target, next, wireBytes);
    for (int i = 0; i < Integer.BYTES; i++) {
      target[next + i] = (byte) (checksum >>> (24 - 8 * i));
    }
  }

  byte[] encode() {
    byte[] encoded = new byte[encodedLength()];
    write(encoded, 0);
    return encoded;
  }

  static VersionHead decode(byte[] encoded) {
    return read(new ByteCursor(encoded, 0, encoded.length));
  }

  static VersionHead read(ByteCursor cursor) {
    return new VersionHead(
        cursor.varint(),
        (int) cursor.varint(),
        cursor.varint(),
        cursor.varint(),
        cursor.varint(),
        (int) cursor.varint(),
        cursor.fixed32());
  }

  /** The length of the key plus that of its value, derived from {@link #wireBytes}. */
  long size(Bytes key) {
    int field = wireBytes - KeyValueCodec.size(with(key, Bytes.EMPTY));
    if (field == 0) {
      return key.length();
    }
    // The field is a tag, the value's length and the value.
    int lengthBytes = 1;
    while (Varint.size(field - 1 - lengthBytes) > lengthBytes) {
      lengthBytes++;
    }
    return (long) key.length() + field - 1 - lengthBytes;
  }

  KeyValue with(Bytes key, Bytes value) {
    return new KeyValue(key, createRevision, main, version, value, lease);
  }
}
