package dev.keelson.storage.mvcc;

import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.Family;
import java.nio.ByteBuffer;

/**
 * The progress of removing compacted versions. Written in the batch that removes them, so that both
 * survive a crash or neither does.
 *
 * @param finished the last compacted revision whose removal is complete; -1 if none
 * @param target the compacted revision of the present removal; equal to {@code finished} when idle
 * @param nextMain the next change to examine, with {@code nextSub}
 * @param removedBytes {@link Footprint} of all versions ever removed
 */
record CompactionProgress(
    long finished, long target, long nextMain, int nextSub, long removedBytes) {
  static final CompactionProgress NONE = new CompactionProgress(-1, -1, 0, 0, 0);

  /** The store's first revision with a change is 2: a removal that is at 1 has removed nothing. */
  private static final long BEFORE_ALL_CHANGES = 1;

  private static final int ENCODED_BYTES = 4 * Long.BYTES + Integer.BYTES;

  /** A removal that is not at its start any more, but has all to do. */
  static CompactionProgress interrupted(long target) {
    return new CompactionProgress(NONE.finished, target, BEFORE_ALL_CHANGES, 0, 0);
  }

  boolean isIdle() {
    return finished == target;
  }

  boolean isAtStart() {
    return nextMain == Math.max(finished, 0) && nextSub == 0;
  }

  /** Starts at the last compacted revision itself: its tombstones were kept until now (C5). */
  CompactionProgress start(long newTarget) {
    return new CompactionProgress(finished, newTarget, Math.max(finished, 0), 0, removedBytes);
  }

  /** No longer {@link #isAtStart}, but all changes of this removal remain to be examined. */
  CompactionProgress beforeAllChanges() {
    return finished > 0 ? at(finished - 1, Integer.MAX_VALUE) : at(BEFORE_ALL_CHANGES, 0);
  }

  CompactionProgress at(long main, int sub) {
    return new CompactionProgress(finished, target, main, sub, removedBytes);
  }

  CompactionProgress finish() {
    return new CompactionProgress(target, target, target, 0, removedBytes);
  }

  CompactionProgress plusRemoved(long bytes) {
    return new CompactionProgress(finished, target, nextMain, nextSub, removedBytes + bytes);
  }

  byte[] encode() {
    byte[] encoded = new byte[ENCODED_BYTES];
    KeyCodec.writeRevision(encoded, 0, finished, 0);
    KeyCodec.writeRevision(encoded, Long.BYTES, target, 0);
    KeyCodec.writeRevision(encoded, 2 * Long.BYTES, nextMain, nextSub);
    ByteBuffer.wrap(encoded).putLong(3 * Long.BYTES + Integer.BYTES, removedBytes);
    return encoded;
  }

  static CompactionProgress load(EngineReader reader) {
    return reader
        .get(Family.META, MetaKeys.COMPACTION.toArray())
        .map(CompactionProgress::decode)
        .orElse(NONE);
  }

  static CompactionProgress decode(byte[] encoded) {
    var cursor = new ByteCursor(encoded, 0, encoded.length);
    return new CompactionProgress(
        cursor.fixed64(), cursor.fixed64(), cursor.fixed64(), cursor.fixed32(), cursor.fixed64());
  }
}
