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

  /** Loads a version, from the cache if that holds this very version. */
  static KeyValue load(EngineReader reader, LatestCache cache, Bytes key, VersionHead head) {
    var cached = cache.find(key);
    return cached.isPresent() && cached.get().head().equals(head)
        ? cached.get().kv()
        : load(reader, head);
  }

  static KeyValue load(EngineReader reader, VersionHead head) {
    return ChangeCodec.keyValue(change(reader, head));
  }

  /** The change that made a version, as it is stored. */
  static byte[] change(EngineReader reader, VersionHead head) {
    byte[] change = KeyCodec.changeKey(head.main(), head.sub());
    var stored = reader.get(Family.CHANGES, change);
    if (stored.isEmpty()) {
      throw new InvariantViolation(
          "revision " + head.main() + "." + head.sub() + " is visible but not stored");
    }
    return stored.get();
  }
}
