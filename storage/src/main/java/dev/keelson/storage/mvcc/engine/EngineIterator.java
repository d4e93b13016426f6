package dev.keelson.storage.mvcc.engine;

import java.util.Optional;

/**
 * An iterator over a range, for one thread. {@link #key} and {@link #value} need a true before
 * them.
 */
public interface EngineIterator extends AutoCloseable {
  /** Moves to the next entry; false at the end. The first call moves to the first entry. */
  boolean next();

  /** Moves to the first entry at or after the key, which must be in the range. */
  boolean seek(byte[] key);

  /**
   * After a move of {@link EngineReader#iterateInSteps} has returned false: the key to seek in
   * order to continue. Empty at the end of the range.
   */
  default Optional<byte[]> stoppedAt() {
    return Optional.empty();
  }

  byte[] key();

  byte[] value();

  /**
   * The size of the value, of which this copies no more than the array has room for: for those who
   * need not load it.
   */
  int value(byte[] start);

  @Override
  void close();
}
