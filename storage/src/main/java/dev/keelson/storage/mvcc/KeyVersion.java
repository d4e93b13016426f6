package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;

/** A put or a delete of a key, without the value. A delete has only a key and a revision. */
public record KeyVersion(
    Bytes key, Revision revision, long createRevision, long version, long lease, int valueBytes) {

  public boolean isDelete() {
    return version == 0;
  }

  static KeyVersion of(Bytes key, VersionHead head) {
    int field = head.wireBytes() - KeyValueCodec.size(head.with(key, Bytes.EMPTY));
    int valueBytes = Math.max(0, field - 2);
    while (valueBytes > 0 && 1 + Varint.size(valueBytes) + valueBytes > field) {
      valueBytes--; // the field also holds a tag and the length
    }
    var revision = new Revision(head.main(), head.sub());
    return new KeyVersion(
        key, revision, head.createRevision(), head.version(), head.lease(), valueBytes);
  }

  static KeyVersion ofHistory(byte[] entry, byte[] value) {
    var key = KeyCodec.keyOf(entry);
    var revision = new Revision(KeyCodec.historyMain(entry), KeyCodec.historySub(entry));
    return value.length == 0
        ? new KeyVersion(key, revision, 0, 0, 0, 0)
        : of(key, VersionHead.decode(value));
  }
}
