package dev.keelson.storage.mvcc.engine;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * An ordered store of bytes in a few families. A batch becomes visible in all families at once. A
 * crash leaves the result of all batches up to one of them, in the order they were written.
 * Thread-safe. Every failure is an {@link EngineException}.
 */
public interface KvEngine extends EngineReader, AutoCloseable {
  /** Applies the batch: visible at once, durable after a later flush. */
  void write(EngineBatch batch);

  /** Begins faster writes, for an import. The caller closes the result before this engine. */
  default BulkLoad bulkLoad() {
    return this::write;
  }

  EngineSnapshot snapshot();

  /** Whether it was opened for reading only, so that writes fail. */
  default boolean isReadOnly() {
    return false;
  }

  /** The files that hold the durable data at this moment; none if it is in memory. */
  default List<EngineFile> files() {
    return List.of();
  }

  /**
   * Verifies one of the files, unless it was deleted meanwhile.
   *
   * @throws EngineException that {@link EngineException#isDamage} if it is not what was written
   */
  default void verify(EngineFile file) {}

  /** As {@link #get}, but reads only what would survive a crash. */
  Optional<byte[]> getDurable(Family family, byte[] key);

  /** Makes everything written before the call durable. */
  void flush();

  /** Divides the flushed values into ranges that cover all keys, in order. */
  default List<ValueRange> valueRanges() {
    return List.of(ValueRange.ALL);
  }

  /**
   * Rewrites files without deleted records, which frees their disk space. Takes as long as it takes
   * to copy them. Reads and writes continue.
   *
   * @param indexes whether to rewrite HISTORY and LATEST
   * @param maxOtherBytes the families without versions of keys are skipped if they exceed this
   * @return false if {@link #cancelRewrites} or {@link #allowCompactions} stopped it
   */
  default boolean rewriteFiles(List<ValueRange> values, boolean indexes, long maxOtherBytes) {
    return true;
  }

  /** Stops {@link #rewriteFiles} soon, now and in later calls. */
  default void cancelRewrites() {}

  /**
   * Suspends or resumes the merging of files, including {@link #rewriteFiles}. A compaction that
   * cannot read a block makes all writes fail until the engine is opened again. Without
   * compactions, writes continue, but reads get slower and no disk space is freed. A background
   * compaction that is in progress continues. Cheap if nothing changes.
   */
  default void allowCompactions(boolean allowed) {}

  /** Fails if a background write has failed, which no call may have reported. */
  default void requireSound() {}

  /**
   * Copies the engine into a new directory, from which it can be opened. The copy holds everything
   * written before the call, perhaps more, and shares unchanged files by hard links.
   */
  void checkpoint(Path directory);

  EngineStats stats();

  /** Returns a check whether a snapshot that lacks a write before this call is still open. */
  default BooleanSupplier olderSnapshots() {
    return () -> false;
  }

  /**
   * The size that the files with versions of keys would have without compression. May read a block
   * of each file, and returns 0 if that fails.
   */
  default long uncompressedBytes() {
    return stats().bytesOnDisk();
  }

  /** Sizes of background work; costs more than {@link #stats} if there are many files. */
  EngineWork work();

  /**
   * Closes the engine without a flush. Open snapshots stay readable: the last of them releases the
   * files.
   */
  @Override
  void close();
}
