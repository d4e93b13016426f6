package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.Invariant;
import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.Family;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reads keys, versions and changes of a view in small steps. The results do not depend on how far
 * the removal of compacted versions has progressed. Used by one thread, until the view is closed.
 */
public final class StoreBrowser {
  private final EngineReader reader;
  private final long newest;
  private final long compacted;

  StoreBrowser(EngineReader reader, StoreState state) {
    this.reader = reader;
    this.newest = state.revision();
    this.compacted = state.compactRevision();
  }

  /**
   * The keys at a revision that is neither compacted nor in the future.
   *
   * @param intervals ascending, and not overlapping
   * @param withDeleted whether to include the keys whose delete is not compacted
   */
  public KeyCursor keys(List<KeyInterval> intervals, long revision, boolean withDeleted) {
    Invariant.check(
        revision >= compacted && revision <= newest, "cannot browse revision %d", revision);
    var past = new KeyCursor.Past(revision, withDeleted ? compacted : Long.MAX_VALUE);
    return new KeyCursor(
        reader,
        intervals,
        revision == newest && !withDeleted ? Optional.empty() : Optional.of(past));
  }

  /**
   * The versions of a key that compaction has kept, newest first.
   *
   * @param first later versions are left out
   */
  public List<KeyVersion> versions(Bytes key, Revision first, int limit) {
    // Only the newest version up to the compact revision is kept, so the scan must include it.
    var start =
        first.main() <= compacted || first.main() > newest
            ? new Revision(Math.clamp(first.main(), compacted, newest), Integer.MAX_VALUE)
            : first;
    byte[] from = KeyCodec.historyKey(key, start.main(), (int) start.sub());
    var versions = new ArrayList<KeyVersion>();
    try (var entries = reader.iterateInSteps(Family.HISTORY, from, KeyCodec.historyEnd(from))) {
      boolean more = true;
      while (more && versions.size() < limit && entries.next()) {
        var version = KeyVersion.ofHistory(entries.key(), entries.value());
        long main = version.revision().main();
        if (version.revision().compareTo(first) <= 0
            && (main >= compacted || !version.isDelete())) {
          versions.add(version);
        }
        more = main > compacted;
      }
    }
    return versions;
  }

  /** The value of a put that this browser has returned. */
  public Bytes value(KeyVersion put) {
    var revision = put.revision();
    var head = new VersionHead(revision.main(), (int) revision.sub(), 0, 0, 0, 0, 0);
    return StoredValues.load(reader, head).value();
  }

  /**
   * Visits revisions from {@code first} down to {@code oldest}, and the changes of each in the
   * order in which they were made. Neither revision may be compacted or in the future.
   *
   * @param visitor returns false to stop before this change
   * @return the position to resume at, or nothing if all changes were visited
   */
  public Optional<Revision> changes(
      Revision first, long oldest, int maxRevisions, Predicate<Change> visitor) {
    Invariant.check(
        oldest >= compacted && first.main() <= newest, "cannot browse changes from %d", oldest);
    byte[] from = KeyCodec.changeKey(oldest, 0);
    try (var entries = reader.iterate(Family.CHANGES, from, KeyCodec.changeKey(newest + 1, 0))) {
      for (long main = first.main(); main >= oldest; main--) {
        if (first.main() - main == maxRevisions) {
          return Optional.of(new Revision(main, 0));
        }
        int sub = main == first.main() ? (int) first.sub() : 0;
        for (boolean on = entries.seek(KeyCodec.changeKey(main, sub)); on; on = entries.next()) {
          byte[] entry = entries.key();
          if (KeyCodec.changeMain(entry) != main) {
            break;
          }
          var change = ChangeLog.decode(entry, entries.value());
          if (!visitor.test(change)) {
            return Optional.of(change.revision());
          }
        }
      }
    }
    return Optional.empty();
  }
}
