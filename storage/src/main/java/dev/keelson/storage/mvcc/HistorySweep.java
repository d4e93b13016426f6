package dev.keelson.storage.mvcc;

import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.Family;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds compacted versions in one pass over HISTORY, without reading a value. It removes all of a
 * key's compacted versions in one write, or none. Readers therefore never find a version whose
 * successor is gone, and the {@link Compactor} can continue with the changes at any time.
 */
final class HistorySweep {
  /** Examining one change costs at least as much as visiting this many entries of HISTORY. */
  private static final int ENTRIES_PER_CHANGE = 10;

  /** The most removed versions of one key, as a multiple of the size of a step. */
  private static final int STEPS_PER_KEY = 4;

  private static final int MAX_KEY_BYTES = Removals.MAX_BYTES / 4;

  private final long target;
  private byte[] next = new byte[0];

  /** The result of a step. */
  enum State {
    RUNNING,
    COMPLETE,
    /** A key has too many versions for one write. */
    ABANDONED
  }

  HistorySweep(long target) {
    this.target = target;
  }

  /**
   * Estimates whether a sweep is cheaper than examining the changes, of which each revision has one
   * or more.
   */
  static boolean isCheaper(CompactionProgress removal, StoreState store, int maxChanges) {
    long changes = removal.target() - removal.finished();
    long entries = store.totals().keys() + store.revision() - removal.finished();
    return changes > maxChanges && changes * ENTRIES_PER_CHANGE >= entries;
  }

  /** Visits the next keys, for about the cost of examining this many changes. */
  State step(EngineReader reader, int maxChanges, Removals removals) {
    try (var history = reader.scan(Family.HISTORY, next, new byte[0])) {
      var key = new Versions();
      long bytes = 0;
      for (long visited = 0; history.next(); visited++) {
        byte[] entry = history.key();
        boolean isNewer = KeyCodec.historyMain(entry) > target;
        if (isNewer || !KeyCodec.isSameKey(entry, next)) {
          key.addTo(removals);
          key = new Versions();
          if (removals.versions() >= maxChanges
              || bytes >= Removals.MAX_BYTES
              || visited >= (long) ENTRIES_PER_CHANGE * maxChanges) {
            next = entry;
            return State.RUNNING;
          }
        }
        next = entry;
        bytes += entry.length;
        if (!isNewer) {
          key.visit(entry, history.value());
        }
        if (key.entries.size() > (long) STEPS_PER_KEY * maxChanges || key.bytes > MAX_KEY_BYTES) {
          return State.ABANDONED;
        }
      }
      key.addTo(removals);
      return State.COMPLETE;
    }
  }

  /** The versions of one key up to the compacted revision, which are visited newest first. */
  private final class Versions {
    private final List<byte[]> entries = new ArrayList<>();
    private final List<byte[]> heads = new ArrayList<>();
    private boolean replaced;

    private long bytes;

    /** A tombstone at the compacted revision is kept for watches (C5). */
    void visit(byte[] entry, byte[] head) {
      if (head.length == 0 ? KeyCodec.historyMain(entry) < target : replaced) {
        entries.add(entry);
        heads.add(head);
        bytes += entry.length;
      }
      replaced = true;
    }

    void addTo(Removals removals) {
      for (int i = 0; i < entries.size(); i++) {
        removals.add(entries.get(i), heads.get(i));
      }
    }
  }
}
