package dev.keelson.storage.mvcc.engine;

import java.util.Optional;

/** Reads the engine at its newest state or as of a snapshot. The caller owns returned arrays. */
public interface EngineReader {
  Optional<byte[]> get(Family family, byte[] key);

  /** False if the engine knows without reading the disk that there is no such key. */
  default boolean mayExist(Family family, byte[] key) {
    return get(family, key).isPresent();
  }

  /**
   * Copies up to {@code length} bytes of a value into an array, for a read of many values.
   *
   * @return the size of the value; -1 if there is none
   */
  default int copy(Family family, byte[] key, byte[] target, int at, int length) {
    var value = get(family, key);
    value.ifPresent(all -> System.arraycopy(all, 0, target, at, Math.min(length, all.length)));
    return value.map(all -> all.length).orElse(-1);
  }

  /**
   * Iterates over the entries with {@code from <= key < to}, ascending, as of now. The iterator
   * starts before the first entry; it must be closed before this reader.
   *
   * @param to empty for no upper bound
   */
  EngineIterator iterate(Family family, byte[] from, byte[] to);

  /**
   * As {@link #iterate}, but a move that crosses thousands of deleted entries returns false early.
   * See {@link EngineIterator#stoppedAt}.
   */
  default EngineIterator iterateInSteps(Family family, byte[] from, byte[] to) {
    return iterate(family, from, to);
  }

  /** As {@link #iterate}, for a large scan: it does not displace cached data. */
  default EngineIterator scan(Family family, byte[] from, byte[] to) {
    return iterate(family, from, to);
  }
}
