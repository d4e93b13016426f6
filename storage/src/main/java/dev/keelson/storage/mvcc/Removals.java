package dev.keelson.storage.mvcc;

import dev.keelson.storage.mvcc.engine.EngineBatch;
import dev.keelson.storage.mvcc.engine.Family;

/** The versions that one step of the {@link Compactor} removes. */
final class Removals {
  /** Ends a step early: the keys of a thousand removed versions may take a gigabyte. */
  static final int MAX_BYTES = 4 << 20;

  private final EngineBatch batch = new EngineBatch();
  private long footprint;
  private long versions;

  /** Removes a version, given its key and value in HISTORY. */
  void add(byte[] entry, byte[] head) {
    int keyBytes = KeyCodec.keyOf(entry).length();
    footprint +=
        head.length == 0
            ? Footprint.ofTombstone(keyBytes)
            : Footprint.of(keyBytes, VersionHead.decode(head).wireBytes());
    versions++;
    batch.delete(Family.HISTORY, entry);
    long main = KeyCodec.historyMain(entry);
    batch.delete(Family.CHANGES, KeyCodec.changeKey(main, KeyCodec.historySub(entry)));
  }

  boolean isFull() {
    return batch.sizeBytes() >= MAX_BYTES;
  }

  /** The sum of their {@link Footprint}s. */
  long footprint() {
    return footprint;
  }

  long versions() {
    return versions;
  }

  /** The engine write, which also records the progress. */
  EngineBatch batchWith(CompactionProgress progress) {
    batch.put(Family.META, MetaKeys.COMPACTION.toArray(), progress.encode());
    return batch;
  }

  void clear() {
    batch.clear();
    footprint = 0;
    versions = 0;
  }
}
