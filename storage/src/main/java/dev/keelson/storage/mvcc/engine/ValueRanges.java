package dev.keelson.storage.mvcc.engine;

import dev.keelson.raft.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.TableProperties;

/** Divides the values at the ends of the files in RocksDB's last level. */
final class ValueRanges {
  private static final byte[] ABOVE_ALL_REVISIONS = {(byte) 0xff};

  private ValueRanges() {}

  /** Ranges that cover all keys, in order. */
  static List<ValueRange> of(RocksDB db, ColumnFamilyHandle family) throws RocksDBException {
    var levels = db.getColumnFamilyMetaData(family).levels();
    var properties = db.getPropertiesOfAllTables(family);
    var upper =
        levels.subList(0, levels.size() - 1).stream()
            .flatMap(level -> level.files().stream())
            .toList();
    double upperRatio = compressionRatio(upper, properties);
    var ranges = new ArrayList<ValueRange>();
    byte[] first = {};
    for (var file : levels.get(levels.size() - 1).files()) {
      byte[] next = Arrays.copyOf(file.largestKey(), file.largestKey().length + 1);
      double own = file.size() * compressionRatio(List.of(file), properties);
      double above = Math.max(0, fileBytes(db, family, first, next) - file.size()) * upperRatio;
      ranges.add(
          new ValueRange(Bytes.wrap(first), Bytes.wrap(file.largestKey()), (long) (own + above)));
      first = next;
    }
    double rest = fileBytes(db, family, first, ABOVE_ALL_REVISIONS) * upperRatio;
    ranges.add(new ValueRange(Bytes.wrap(first), Bytes.EMPTY, (long) rest));
    return ranges;
  }

  /** A file that a compaction has just replaced has no properties, and counts as uncompressed. */
  private static double compressionRatio(
      List<SstFileMetaData> files, Map<String, TableProperties> properties) {
    long raw = 1;
    long stored = 1;
    for (var file : files) {
      var table = properties.get(file.path() + file.fileName());
      raw += table == null ? file.size() : table.getRawKeySize() + table.getRawValueSize();
      stored += file.size();
    }
    return (double) raw / stored;
  }

  private static long fileBytes(RocksDB db, ColumnFamilyHandle family, byte[] from, byte[] to) {
    try (var start = new Slice(from);
        var limit = new Slice(to)) {
      return db.getApproximateSizes(
              family, List.of(new Range(start, limit)), SizeApproximationFlag.INCLUDE_FILES)[0];
    }
  }
}
