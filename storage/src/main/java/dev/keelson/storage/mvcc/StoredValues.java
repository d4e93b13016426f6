package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.InvariantViolation;
import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.Family;
import java.util.Optional;

/** Loads versions from where their values are stored. */
final class StoredValues {
  private StoredValues() {}

  /** The newest version of a key, if it is visible. */
  static Optional<VersionHead> head(EngineReader reader, Bytes key) {
    return reader.get(Family.LATEST, key.toArray()).map(VersionHead::decode);
  }

  static KeyValue load(EngineReader reader, VersionHead head) {
    return ChangeCodec.keyValue(
        reader.get(Family.CHANGES, changeKey(head)).orElseThrow(() -> missing(head)));
  }

  /** Writes a version as on the wire. It also overwrites the byte before that position. */
  static void copy(EngineReader reader, VersionHead head, byte[] target, int at) {
    int length = ChangeCodec.TYPE_BYTES + head.wireBytes();
    int start = at - ChangeCodec.TYPE_BYTES;
    if (reader.copy(Family.CHANGES, changeKey(head), target, start, length) != length) {
      throw missing(head);
    }
  }

  private static byte[] changeKey(VersionHead head) {
    return KeyCodec.changeKey(head.main(), head.sub());
  }

  private static InvariantViolation missing(VersionHead head) {
    return new InvariantViolation(
        "revision " + head.main() + "." + head.sub() + " is visible but not stored");
  }
}
