package dev.keelson.storage.mvcc.engine;

import java.util.List;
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
  boolean rewrite(ColumnFamilyHandle family) throws RocksDBException {
    try {
      db.compactRange(family, null, null, rewrite);
      return !rewrite.canceled();
    } catch (RocksDBException e) {
      if (RocksErrors.has(e, Status.Code.Incomplete)) {
        return false;
      }
      throw e;
    }
  }

  @Override
  public void close() {
    rewrite.close();
  }
}
