package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.Family;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Reads the size of every stored version from HISTORY, without loading values. The sizes add up to
 * {@link MvccStore#storedBytes}. Used by one thread, until its view is closed.
 */
public final class VersionSizes {
  /** About 200 usual entries are read between two looks at the clock. */
  private static final int BYTES_PER_CHECK = 16 << 10;

  private final EngineReader reader;
  private final long writtenBytes;

  /** Receives versions in key order, and those of one key newest first. */
  @FunctionalInterface
  public interface Visitor {
    /**
     * Returns false to stop the walk.
     *
     * @param version the number of writes since the key was created; 0 for a deletion
     * @param newest whether no later version of the key is visited
     */
    boolean visit(Bytes key, long revision, long bytes, long version, boolean newest);
  }

  VersionSizes(EngineReader reader, long writtenBytes) {
    this.reader = reader;
    this.writtenBytes = writtenBytes;
  }

  /** The bytes of all versions that were ever written. */
  public long writtenBytes() {
    return writtenBytes;
  }

  /** The bytes that compactions have removed from this view. The store may have removed more. */
  public long removedBytes() {
    return CompactionProgress.load(reader).removedBytes();
  }

  /** The bytes that a put counts, given the size of its encoded KeyValue. */
  public static long ofPut(int keyBytes, int wireBytes) {
    return Footprint.of(keyBytes, wireBytes);
  }

  /** The bytes that a deletion counts. */
  public static long ofDelete(int keyBytes) {
    return Footprint.ofTombstone(keyBytes);
  }

  /** The changes after a revision that is not compacted, for bringing sums up to date. */
  public ChangeLog changesAfter(long revision, long upTo) {
    return new ChangeLog(reader, revision + 1, upTo);
  }

  /**
   * Visits the versions up to a revision.
   *
   * @param position from an earlier walk, which may have used another view; empty to begin
   * @param timeIsUp asked now and then, but never before the walk has advanced
   * @return the position at which the walk stopped; empty if it reached the end
   */
  public Optional<Bytes> walk(
      KeyInterval keys, Bytes position, long revision, Visitor visitor, BooleanSupplier timeIsUp) {
    var from = Bytes.wrap(KeyCodec.historyBound(keys.from()));
    var to = Bytes.wrap(KeyCodec.historyBound(keys.to()));
    byte[] previous = new byte[0];
    if (position.length() > KeyCodec.REVISION_BYTES && position.compareTo(from) >= 0) {
      from = ScanBounds.after(position);
      previous = position.toArray();
    }
    if (!to.isEmpty() && from.compareTo(to) >= 0) {
      return Optional.empty();
    }
    boolean visited = previous.length > 0 && KeyCodec.historyMain(previous) <= revision;
    int unchecked = 0;
    try (var entries = reader.scan(Family.HISTORY, from.toArray(), to.toArray())) {
      while (entries.next()) {
        byte[] entry = entries.key();
        boolean newest = !visited || !KeyCodec.isSameKey(entry, previous);
        previous = entry;
        long written = KeyCodec.historyMain(entry);
        visited = written <= revision;
        if (visited && !visit(entry, written, entries.value(), newest, visitor)) {
          return Optional.of(Bytes.wrap(entry));
        }
        unchecked += entry.length;
        if (unchecked >= BYTES_PER_CHECK) {
          unchecked = 0;
          if (timeIsUp.getAsBoolean()) {
            return Optional.of(Bytes.wrap(entry));
          }
        }
      }
    }
    return Optional.empty();
  }

  private static boolean visit(
      byte[] entry, long revision, byte[] stored, boolean newest, Visitor visitor) {
    var key = KeyCodec.keyOf(entry);
    if (stored.length == 0) {
      return visitor.visit(key, revision, ofDelete(key.length()), 0, newest);
    }
    var head = VersionHead.decode(stored);
    long bytes = ofPut(key.length(), head.wireBytes());
    return visitor.visit(key, revision, bytes, Math.max(1, head.version()), newest);
  }
}
