package dev.keelson.storage.mvcc.engine;

import dev.keelson.raft.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Starts and stops the compactions of a database. Thread-safe. */
final class RocksCompactions implements AutoCloseable {
  private final RocksDB db;
  private final List<ColumnFamilyHandle> families;
  private final CompactRangeOptions rewrite =
      new CompactRangeOptions()
          .setExclusiveManualCompaction(false) // or new files pile up until writes stall
          .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);

  private boolean allowed;
  private boolean rewritesCanceled;

  RocksCompactions(RocksDB db, List<ColumnFamilyHandle> families, boolean allowed) {
    this.db = db;
    this.families = families;
    this.allowed = allowed;
    rewrite.setCanceled(!allowed);
  }

  /** Without automatic compactions, RocksDB also stalls no writes for the number of its files. */
  synchronized void allow(boolean allow) throws RocksDBException {
    if (allow == allowed) {
      return;
    }
    rewrite.setCanceled(rewritesCanceled || !allow);
    var options = MutableColumnFamilyOptions.builder().setDisableAutoCompactions(!allow).build();
    for (var family : families) {
      db.setOptions(family, options);
    }
    allowed = allow;
  }

  synchronized void cancelRewrites() {
    rewritesCanceled = true;
    rewrite.setCanceled(true);
  }

  /** Returns false if it was canceled. */
  boolean rewrite(ColumnFamilyHandle family, List<ValueRange> ranges) throws RocksDBException {
    try {
      for (var range : ranges) {
        db.compactRange(family, bound(range.first()), bound(range.last()), rewrite);
      }
      return !rewrite.canceled();
    } catch (RocksDBException e) {
      if (RocksErrors.has(e, Status.Code.Incomplete)) {
        return false;
      }
      throw e;
    }
  }

  private static byte @Nullable [] bound(Bytes key) {
    return key.isEmpty() ? null : key.toArray();
  }

  @Override
  public void close() {
    rewrite.close();
  }
}
