package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Collects the changes of a batch for watchers, with the previous values that are in memory. */
final class AppliedChanges {
  /** A small delete request can replace more cached values than the heap holds. */
  private static final long MAX_PREVIOUS_BYTES = 8 << 20;

  private final LatestCache cache;
  private final Function<Bytes, Optional<VersionHead>> committedHead;
  private List<AppliedChange> changes = new ArrayList<>();
  private boolean watched = true;
  private long previousBytes;

  /** A guarded update has just read its key for the comparison. */
  private LatestCache.@Nullable Entry lastRead;

  AppliedChanges(LatestCache cache, Function<Bytes, Optional<VersionHead>> committedHead) {
    this.committedHead = committedHead;
    this.cache = cache;
  }

  void setWatched(boolean wanted) {
    watched = wanted;
  }

  boolean isWatched() {
    return watched;
  }

  void wasRead(LatestCache.Entry entry) {
    lastRead = entry;
  }

  /**
   * Adds a change.
   *
   * @param replaced the key's newest version, if it has one
   * @param pending the key's earlier versions in this batch, if there are any
   */
  void add(
      Change change, Optional<VersionHead> replaced, @Nullable List<PendingBatch.Version> pending) {
    Optional<KeyValue> known = Optional.empty();
    if (pending == null) {
      known = replaced.flatMap(head -> inMemory(change.key(), head));
    } else if (pending.getLast() instanceof PendingBatch.Version.Put(var head, var value)
        && head.main() < change.revision().main()) {
      known = Optional.of(head.with(change.key(), value));
    }
    AppliedChange.Previous previous = AppliedChange.ABSENT;
    if (known.isPresent()) {
      previous = new AppliedChange.Previous.Known(known.get());
    } else if (pending != null || replaced.isPresent()) {
      var before = pending == null ? replaced : beforeRevision(change, pending);
      previous = new AppliedChange.Previous.Unread(before.orElse(VersionHead.NONE).wireBytes());
    }
    changes.add(new AppliedChange(change, previous));
  }

  /** A transaction can change a key twice, and both events have the value from before it. */
  private Optional<VersionHead> beforeRevision(Change change, List<PendingBatch.Version> pending) {
    long main = change.revision().main();
    for (var version : pending.reversed()) {
      if (version instanceof PendingBatch.Version.Put put && put.head().main() < main) {
        return Optional.of(put.head());
      }
      if (version instanceof PendingBatch.Version.Delete delete && delete.main() < main) {
        return Optional.empty();
      }
    }
    return committedHead.apply(change.key());
  }

  private Optional<KeyValue> inMemory(Bytes key, VersionHead head) {
    if (!watched || previousBytes + head.wireBytes() > MAX_PREVIOUS_BYTES) {
      return Optional.empty();
    }
    var entry =
        lastRead != null && lastRead.head().equals(head)
            ? Optional.of(lastRead)
            : cache.find(key, LatestCache.NEWEST, false);
    previousBytes += entry.isPresent() ? head.wireBytes() : 0;
    return entry.map(LatestCache.Entry::kv);
  }

  /** Returns all changes in order, and starts again. The caller owns the list. */
  List<AppliedChange> take() {
    var taken = changes;
    changes = new ArrayList<>();
    previousBytes = 0;
    lastRead = null;
    return taken;
  }
}
