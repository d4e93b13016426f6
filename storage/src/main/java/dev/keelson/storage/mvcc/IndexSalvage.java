package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.EngineIterator;
import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.Family;
import dev.keelson.storage.mvcc.engine.KeySearch;
import dev.keelson.storage.mvcc.engine.TableFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.zip.CRC32C;

/**
 * Finds the current version of each key in a corrupt store. LATEST, HISTORY and CHANGES each
 * determine it (ADR 9), so it is uncertain only where all three are unreadable.
 */
final class IndexSalvage {
  private static final byte[] EMPTY = new byte[0];

  private final EngineReader source;
  private final long revision;
  private final List<Family> indexes;

  /** The ranges that neither index can read, by their first key. */
  private final TreeMap<Bytes, ScanBounds> gaps = new TreeMap<>();

  /** All keys before this one are visited or in a gap. */
  private Bytes next = Bytes.EMPTY;

  /**
   * @param revision later changes are ignored
   * @param isUnfinished whether LATEST has such changes (ADR 16)
   */
  IndexSalvage(EngineReader source, long revision, boolean isUnfinished) {
    this.source = source;
    this.revision = revision;
    this.indexes = isUnfinished ? List.of(Family.HISTORY) : List.of(Family.LATEST, Family.HISTORY);
  }

  /**
   * Visits each key once, and returns the ranges in which that was only its newest readable
   * version.
   *
   * @param versions an empty HISTORY, for sorting
   */
  List<ScanBounds> run(
      TableFiles files, BufferedWrites versions, BiConsumer<Bytes, VersionHead> visitor) {
    BiPredicate<Bytes, byte[]> take =
        (key, head) -> {
          if (head.length > 0) {
            visitor.accept(key, VersionHead.decode(head));
          }
          next = ScanBounds.after(key);
          return true;
        };
    readIndexes(take);
    if (gaps.isEmpty()) {
      return List.of();
    }
    boolean isComplete = collectChanges(versions);
    if (!isComplete) {
      collectFrom(files, versions);
    }
    try (var entries = versions.written().scan(Family.HISTORY, EMPTY, EMPTY)) {
      visitNewest(entries, take);
    }
    return isComplete ? List.of() : List.copyOf(gaps.values());
  }

  /** Continues in one index where the other fails. */
  private void readIndexes(BiPredicate<Bytes, byte[]> take) {
    while (true) {
      var start = next;
      if (indexes.stream().anyMatch(index -> read(index, next, take))) {
        return;
      }
      if (next.equals(start)) {
        var resumed = new ArrayList<Bytes>();
        Optional<byte[]> readable =
            KeySearch.readableAfter(start.toArray(), key -> probe(key, new ArrayList<>()));
        // The first key after the gap is easier to read than the bound that the search has found.
        boolean hasMore =
            readable.filter(key -> probe(key, resumed) && !resumed.isEmpty()).isPresent();
        next = hasMore ? resumed.getFirst() : Bytes.EMPTY;
        gaps.put(start, new ScanBounds(start, next));
        if (!hasMore) {
          return;
        }
      }
    }
  }

  /** Whether an index is readable at this key. Adds the first key that it has from there on. */
  private boolean probe(byte[] from, List<Bytes> first) {
    return indexes.stream()
        .anyMatch(index -> read(index, Bytes.wrap(from), (key, head) -> !first.add(key)));
  }

  /** Visits keys while the visitor returns true. Returns false after an error. */
  private boolean read(Family index, Bytes from, BiPredicate<Bytes, byte[]> visitor) {
    boolean isLatest = index == Family.LATEST;
    byte[] start = isLatest ? from.toArray() : KeyCodec.historyBound(from);
    try (var entries = source.scan(index, start, EMPTY)) {
      if (isLatest) {
        while (entries.next() && visitor.test(Bytes.wrap(entries.key()), entries.value())) {}
      } else {
        visitNewest(entries, visitor);
      }
      return true;
    } catch (EngineException e) {
      requireDamage(e);
      return false;
    }
  }

  private void visitNewest(EngineIterator history, BiPredicate<Bytes, byte[]> visitor) {
    for (byte[] taken = EMPTY; history.next(); ) {
      byte[] entry = history.key();
      if (KeyCodec.historyMain(entry) <= revision && !KeyCodec.isSameKey(taken, entry)) {
        if (!visitor.test(KeyCodec.keyOf(entry), history.value())) {
          return;
        }
        taken = entry;
      }
    }
  }

  /** Returns whether all changes were readable. */
  private boolean collectChanges(BufferedWrites versions) {
    try (var changes = source.scan(Family.CHANGES, EMPTY, EMPTY)) {
      while (changes.next()) {
        collectChange(versions, changes.key(), changes.value());
      }
      return true;
    } catch (EngineException e) {
      requireDamage(e);
      return false;
    }
  }

  private void collectFrom(TableFiles files, BufferedWrites versions) {
    files.forEach(
        Family.CHANGES, EMPTY, EMPTY, (at, change) -> collectChange(versions, at, change));
    files.forEach(
        Family.HISTORY,
        EMPTY,
        EMPTY,
        (entry, head) ->
            collect(
                versions,
                KeyCodec.keyOf(entry),
                KeyCodec.historyMain(entry),
                KeyCodec.historySub(entry),
                head));
    files.forEach(
        Family.LATEST,
        EMPTY,
        EMPTY,
        (key, encoded) -> {
          var head = VersionHead.decode(encoded);
          collect(versions, Bytes.wrap(key), head.main(), head.sub(), encoded);
        });
  }

  private void collectChange(BufferedWrites versions, byte[] at, byte[] change) {
    int sub = KeyCodec.changeSub(at);
    byte[] head = ChangeCodec.isDelete(change) ? EMPTY : headOf(change, sub).encode();
    collect(versions, ChangeCodec.keyValue(change).key(), KeyCodec.changeMain(at), sub, head);
  }

  private void collect(BufferedWrites versions, Bytes key, long main, int sub, byte[] head) {
    var gap = gaps.floorEntry(key);
    if (gap != null && gap.getValue().contains(key)) {
      versions.put(Family.HISTORY, KeyCodec.historyKey(key, main, sub), head);
    }
  }

  /** The head that the indexes have for a put in CHANGES. */
  static VersionHead headOf(byte[] change, int sub) {
    var kv = ChangeCodec.keyValue(change);
    int bytes = change.length - ChangeCodec.TYPE_BYTES;
    var crc = new CRC32C();
    crc.update(change, ChangeCodec.TYPE_BYTES, bytes);
    int checksum = (int) crc.getValue();
    return new VersionHead(
        kv.modRevision(), sub, kv.createRevision(), kv.version(), kv.lease(), bytes, checksum);
  }

  /** A failed write to a temporary engine must not count as an unreadable source. */
  static void requireDamage(EngineException e) {
    if (!e.isDamage()) {
      throw e;
    }
  }
}
