package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.engine.EngineReader;

/** Reads the values that are visible at one revision, through the cache. */
record CachedValues(EngineReader engine, LatestCache cache, long revision) {
  /** Loads a version for a scan. */
  KeyValue load(Bytes key, VersionHead head) {
    var cached = cache.find(key, head.main(), false);
    return cached.isPresent() && cached.get().head().equals(head)
        ? cached.get().kv()
        : loadUncached(head, false);
  }

  /** Loads a version from the engine. See {@link LatestCache#offer} for {@code isUse}. */
  KeyValue loadUncached(VersionHead head, boolean isUse) {
    var kv = StoredValues.load(engine, head);
    cache.offer(new LatestCache.Entry(head, kv), revision, isUse);
    return kv;
  }

  /** As {@link StoredValues#copy}, for a scan. */
  void copyUncached(VersionHead head, byte[] target, int at) {
    StoredValues.copy(engine, head, target, at);
    var kv = KeyValueCodec.decode(target, at, at + head.wireBytes());
    cache.offer(new LatestCache.Entry(head, kv), revision, false);
  }
}
