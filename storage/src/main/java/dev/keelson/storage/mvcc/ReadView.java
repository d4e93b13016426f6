package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * The store at one moment: all reads use one snapshot (R18). Opened by {@link MvccStore#openView},
 * used by one thread, and closed by its opener. Never blocks the writer.
 */
public interface ReadView extends AutoCloseable {
  /** The newest revision of this view. */
  long revision();

  /** The compacted revision; -1 if nothing was ever compacted (M1). */
  long compactRevision();

  /**
   * Reads keys. A revision is checked for being in the future before it is checked for being
   * compacted (R7).
   */
  RangeOutcome range(RangeQuery query, ReadMemory memory);

  /** As {@link #range(RangeQuery, ReadMemory)}, for a query with a small result. */
  default RangeOutcome range(RangeQuery query) {
    return range(query, ReadMemory.UNBOUNDED);
  }

  /**
   * As {@link #range(RangeQuery, ReadMemory)}, for a result of any size at a revision that is
   * neither compacted nor in the future.
   *
   * @throws RangeScan.TooLargeException if the result exceeds the limits
   */
  RangeScan scan(RangeQuery query, RangeScan.Limits limits);

  /**
   * From now on, runs the observer for each key that a read of several keys passes, whether or not
   * it returns the key. An exception from the observer ends the read.
   */
  default void observeScans(Runnable observer) {}

  /**
   * From now on, passes the observer the size of each key-value before a read of several keys loads
   * it, whether or not the read returns it.
   */
  default void observeLoads(LongConsumer observer) {}

  /**
   * From now on, {@link #range} asks before it reads the disk, and throws {@link
   * CacheMissException} if that is not allowed.
   */
  default void readDiskOnlyIf(BooleanSupplier allowed) {}

  /** From now on, scans read the values that are not cached through this scheduler. */
  default void scheduleReads(ReadScheduler scheduler) {}

  /** Whether a snapshot has replaced the store, which stays open for this view. Thread-safe. */
  default boolean isReplaced() {
    return false;
  }

  /**
   * Visits the newest keys of a range in order, until the visitor returns false. Keeps nothing.
   *
   * @param withValues whether to load the values; they are empty otherwise
   */
  void walk(KeyRange range, boolean withValues, Predicate<KeyValue> goOn);

  /** A lease in this view. */
  Optional<StoredLease> lease(long id);

  /** The keys whose latest put carried the lease, ascending (L12). */
  List<Bytes> attachedKeys(long lease, ReadMemory memory);

  /**
   * As {@link #attachedKeys(long, ReadMemory)}, for callers that keep none of the keys. They are
   * read during the iteration, so the view must still be open.
   */
  default Iterable<Bytes> attachedKeys(long lease) {
    return attachedKeys(lease, ReadMemory.UNBOUNDED);
  }

  /** All that this view holds. */
  StoreContent content();

  @Override
  void close();
}
