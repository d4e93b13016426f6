package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.engine.EngineIterator;
import dev.keelson.storage.mvcc.engine.Family;
import java.io.IOException;
import java.util.Arrays;

/**
 * The keys that a salvage has lost or cannot prove to be current. There may be millions, so they
 * are kept in a temporary engine, which also sorts them.
 */
public final class KeyLosses {
  private static final byte[] EMPTY = new byte[0];

  /** The key, with the head of its unreadable version. */
  private static final Family LOST = Family.LATEST;

  private static final Family OUTDATED = Family.LEASES;

  /** The start as in HISTORY, followed by the end. The value is the end. */
  private static final Family RANGES = Family.META;

  private final BufferedWrites records;

  /** Receives the list. */
  public interface Visitor {
    /** The key existed, but its value is unreadable. It is not in the salvaged store. */
    void lost(Bytes key) throws IOException;

    /** The key may have been created, changed or deleted after its salvaged state. */
    void outdated(Bytes key) throws IOException;

    /**
     * As {@link #outdated}, for any key in {@code [from, to)}.
     *
     * @param to empty for no upper bound
     */
    void range(Bytes from, Bytes to) throws IOException;
  }

  KeyLosses(BufferedWrites records) {
    this.records = records;
  }

  /** Lists keys as possibly outdated. */
  public void doubt(KeyRange range) {
    if (range instanceof KeyRange.Single(var key)) {
      records.put(OUTDATED, key.toArray(), EMPTY);
    } else if (!ScanBounds.isEmpty(range)) {
      var bounds = ScanBounds.latest(range);
      byte[] from = KeyCodec.historyKey(bounds.from(), 0, 0);
      byte[] to = bounds.to().toArray();
      byte[] both = Arrays.copyOf(from, from.length + to.length);
      System.arraycopy(to, 0, both, from.length, to.length);
      records.put(RANGES, both, to);
    }
  }

  /** Lists all keys as possibly outdated. */
  public void doubtAll() {
    doubt(new KeyRange.From(Bytes.EMPTY));
  }

  void lose(byte[] key, VersionHead head) {
    records.put(LOST, key, head.encode());
  }

  void regain(byte[] key) {
    records.delete(LOST, key);
  }

  /** The lost keys in a range, with their heads. */
  EngineIterator lost(ScanBounds bounds) {
    return records.written().iterate(LOST, bounds.from().toArray(), bounds.to().toArray());
  }

  /** Visits the ranges, the lost keys and the other keys, each in key order. */
  public void forEach(Visitor visitor) throws IOException {
    var engine = records.written();
    try (var ranges = engine.scan(RANGES, EMPTY, EMPTY);
        var lost = engine.scan(LOST, EMPTY, EMPTY);
        var outdated = engine.scan(OUTDATED, EMPTY, EMPTY)) {
      while (ranges.next()) {
        byte[] both = ranges.key();
        byte[] to = ranges.value();
        visitor.range(KeyCodec.keyOf(Arrays.copyOf(both, both.length - to.length)), Bytes.wrap(to));
      }
      while (lost.next()) {
        visitor.lost(Bytes.wrap(lost.key()));
      }
      while (outdated.next()) {
        if (engine.get(LOST, outdated.key()).isEmpty()) {
          visitor.outdated(Bytes.wrap(outdated.key()));
        }
      }
    }
  }
}
