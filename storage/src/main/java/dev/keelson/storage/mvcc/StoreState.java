package dev.keelson.storage.mvcc;

import dev.keelson.raft.Invariant;
import dev.keelson.raft.LogPosition;

/**
 * The record that is written with every batch (DU-apply): the applied position, and sums that would
 * otherwise need a read of the whole store.
 *
 * @param revision the newest one; kept apart from the changes, as the newest may be a tombstone
 *     that compaction removes (M8)
 * @param compactRevision the compacted one, or {@link #NEVER_COMPACTED}
 * @param writtenBytes {@link Footprint} of all versions ever written, including removed ones
 * @param window the changes since the members' states were last compared
 * @param tracked whether the store has records that must change with its keys
 */
record StoreState(
    LogPosition applied,
    long revision,
    long compactRevision,
    long writtenBytes,
    Totals totals,
    Window window,
    boolean tracked) {
  /** The compacted revision of a store that was never compacted (M1). */
  static final long NEVER_COMPACTED = -1;

  private static final byte FORMAT = 3;

  /**
   * An older format without a window, whose hash leaves out what the server keeps beside the keys.
   */
  private static final byte FORMAT_WITHOUT_WINDOW = 2;

  /**
   * The same fields, in a store that also holds spilled changes above the record's revision. The
   * number differs so that a release which cannot roll them back refuses to open the store.
   */
  private static final byte FORMAT_UNFINISHED = 4;

  /**
   * Formats 3 and 4 of a store that is {@link #tracked}. A release that would change keys without
   * updating the records that depend on them refuses to open the store.
   */
  private static final byte FORMAT_TRACKED = 5;

  private static final byte FORMAT_TRACKED_UNFINISHED = 6;

  private static final int ENCODED_BYTES = 1 + 10 * Long.BYTES;

  /** The state of a new store: revision 1, never compacted (M1). */
  static final StoreState FRESH =
      new StoreState(LogPosition.ZERO, 1, NEVER_COMPACTED, 0, Totals.ZERO, new Window(0, 0), false);

  /**
   * A chain over all changes after an entry, in their order: it tells apart histories that led to
   * the same keys.
   *
   * @param sinceIndex {@link #UNKNOWN} if changes before the first known one are missing
   */
  record Window(long sinceIndex, long hash) {
    static final long UNKNOWN = -1;
  }

  /**
   * Sums over the visible keys, and for the hash over the leases too.
   *
   * @param bytes of the encoded KeyValues
   * @param contentHash the same on every member at the same applied position (DV-hash)
   */
  record Totals(long keys, long bytes, long contentHash) {
    static final Totals ZERO = new Totals(0, 0, 0);

    Totals plus(VersionHead head) {
      return new Totals(keys + 1, bytes + head.wireBytes(), contentHash + ContentHash.of(head));
    }

    Totals minus(VersionHead head) {
      return new Totals(keys - 1, bytes - head.wireBytes(), contentHash - ContentHash.of(head));
    }

    Totals plus(StoredLease lease) {
      return plusHash(ContentHash.of(lease));
    }

    Totals minus(StoredLease lease) {
      return plusHash(-ContentHash.of(lease));
    }

    Totals plusHash(long difference) {
      return new Totals(keys, bytes, contentHash + difference);
    }
  }

  /** Adds the hashes of what the server keeps beside the keys, which an older format left out. */
  StoreState plusMetaHash(long hash) {
    return new StoreState(
        applied, revision, compactRevision, writtenBytes, totals.plusHash(hash), window, tracked);
  }

  /** The hash of the whole state. */
  StateHash hash() {
    long counters = ContentHash.scramble(revision) + 31 * compactRevision;
    long content = totals.contentHash() ^ ContentHash.scramble(window.hash);
    return new StateHash(
        ContentHash.VERSION, window.sinceIndex, ContentHash.scramble(content) + counters);
  }

  byte[] encode() {
    byte[] encoded = new byte[ENCODED_BYTES];
    encoded[0] = tracked ? FORMAT_TRACKED : FORMAT;
    long[] fields = {
      applied.term(),
      applied.index(),
      revision,
      compactRevision,
      writtenBytes,
      totals.keys(),
      totals.bytes(),
      totals.contentHash(),
      window.sinceIndex,
      window.hash
    };
    for (int i = 0; i < fields.length; i++) {
      for (int j = 0; j < Long.BYTES; j++) {
        encoded[1 + i * Long.BYTES + j] = (byte) (fields[i] >>> (56 - 8 * j));
      }
    }
    return encoded;
  }

  /** The record to write with spilled changes, which this state does not include. */
  byte[] encodeUnfinished() {
    byte[] encoded = encode();
    encoded[0] = tracked ? FORMAT_TRACKED_UNFINISHED : FORMAT_UNFINISHED;
    return encoded;
  }

  static boolean isUnfinished(byte[] encoded) {
    return encoded[0] == FORMAT_UNFINISHED || encoded[0] == FORMAT_TRACKED_UNFINISHED;
  }

  /** Whether the record is in the older format, which {@link #plusMetaHash} completes. */
  static boolean lacksMetaHash(byte[] encoded) {
    return encoded[0] == FORMAT_WITHOUT_WINDOW;
  }

  static StoreState decode(byte[] encoded) {
    var cursor = new ByteCursor(encoded, 0, encoded.length);
    byte format = cursor.next();
    Invariant.check(
        format >= FORMAT_WITHOUT_WINDOW && format <= FORMAT_TRACKED_UNFINISHED,
        "the store has format %d, but this version reads format %d",
        format,
        FORMAT);
    return new StoreState(
        new LogPosition(cursor.fixed64(), cursor.fixed64()),
        cursor.fixed64(),
        cursor.fixed64(),
        cursor.fixed64(),
        new Totals(cursor.fixed64(), cursor.fixed64(), cursor.fixed64()),
        format != FORMAT_WITHOUT_WINDOW
            ? new Window(cursor.fixed64(), cursor.fixed64())
            : new Window(Window.UNKNOWN, 0),
        format >= FORMAT_TRACKED);
  }
}
