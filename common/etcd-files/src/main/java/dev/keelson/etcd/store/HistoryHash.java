package dev.keelson.etcd.store;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import dev.keelson.api.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * The hash by which etcd's members compare their keys. Versions that a compaction has given up do
 * not count, whether or not they are still there.
 *
 * @param revision up to which changes count
 * @param compactedRevision -1 if there was no compaction
 */
public record HistoryHash(long hash, long revision, long compactedRevision) {
  /** The changes of a database, which can be told more than once. */
  @FunctionalInterface
  interface Rows {
    void forEach(RowConsumer consumer) throws IOException;
  }

  /** Takes changes as they are stored. */
  @FunctionalInterface
  interface RowConsumer {
    void row(ChangeKey change, byte[] encoded, byte[] value) throws IOException;
  }

  /** Reads them once, or twice if there was a compaction. */
  static HistoryHash of(Rows rows, long revision, long compactedRevision) throws IOException {
    var visible = new Visible(revision);
    if (compactedRevision > 0) {
      rows.forEach(visible::add);
    }
    var crc = new CRC32C();
    crc.update(EtcdBuckets.KEY.getBytes(StandardCharsets.US_ASCII));
    var row = new int[1];
    rows.forEach(
        (change, encoded, value) -> {
          int number = row[0]++;
          boolean given =
              change.main() <= compactedRevision
                  && (visible.isGivenUp(number)
                      || (change.delete() && change.main() == compactedRevision));
          if (change.main() <= revision && !given) {
            crc.update(encoded);
            crc.update(value);
          }
        });
    long compacted = compactedRevision > 0 ? compactedRevision : -1;
    return new HistoryHash(crc.getValue(), revision, compacted);
  }

  /** The versions that are read at a revision. */
  private static final class Visible {
    private static final HashFunction HASH = Hashing.sipHash24();

    private final long revision;

    /** The row of the newest version, by 64 bits of the key. */
    private final Map<Long, Integer> newest = new HashMap<>();

    private final BitSet rows = new BitSet();
    private int next;

    Visible(long revision) {
      this.revision = revision;
    }

    void add(ChangeKey change, byte[] encoded, byte[] value) throws IOException {
      int row = next++;
      if (change.main() > revision) {
        return;
      }
      long key = HASH.hashBytes(KeyValue.parseFrom(value).getKey().toByteArray()).asLong();
      Integer former = change.delete() ? newest.remove(key) : newest.put(key, row);
      if (former != null) {
        rows.clear(former);
      }
      if (!change.delete()) {
        rows.set(row);
      }
    }

    /** etcd gives nothing up where no key is left. */
    boolean isGivenUp(int row) {
      return !rows.isEmpty() && !rows.get(row);
    }
  }
}
