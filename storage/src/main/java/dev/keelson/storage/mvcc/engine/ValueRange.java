package dev.keelson.storage.mvcc.engine;

import dev.keelson.raft.Bytes;

/**
 * Keys of {@link Family#CHANGES} whose files can be rewritten without most of the others.
 *
 * @param last the highest key; empty for no upper bound
 * @param bytes of keys and values without compression, including deleted ones
 */
public record ValueRange(Bytes first, Bytes last, long bytes) {
  public static final ValueRange ALL = new ValueRange(Bytes.EMPTY, Bytes.EMPTY, 0);

  /** The keys of this range and of the next one. */
  public ValueRange joined(ValueRange next) {
    return new ValueRange(first, next.last, bytes + next.bytes);
  }
}
