package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.PendingBatch.Version;
import java.util.List;
import java.util.Map;

/** The visible keys of the engine, merged with the changes of an unwritten batch. */
final class PendingVisibleKeys implements VisibleKeys {
  private final VisibleKeys stored;
  private final PendingBatch batch;
  private final long revision;
  private final List<Map.Entry<Bytes, List<Version>>> changes;
  private int nextChange;
  private boolean hasStarted;
  private boolean storedLeft;
  private Bytes key = Bytes.EMPTY;
  private VersionHead head = VersionHead.NONE;

  /**
   * @param stored the visible keys at the revision in the engine
   */
  PendingVisibleKeys(VisibleKeys stored, PendingBatch batch, KeyRange range, long revision) {
    this.stored = stored;
    this.batch = batch;
    this.revision = revision;
    this.changes = List.copyOf(batch.changed(ScanBounds.latest(range)).entrySet());
  }

  @Override
  public boolean next() {
    if (!hasStarted) { // not in the constructor, where a failed read would leak the iterator
      hasStarted = true;
      storedLeft = stored.next();
    }
    while (nextChange < changes.size()) {
      var change = changes.get(nextChange);
      int order = storedLeft ? stored.key().compareTo(change.getKey()) : 1;
      if (order < 0) {
        takeStored();
        return true;
      }
      nextChange++;
      if (take(change.getKey(), change.getValue(), order == 0)) {
        return true;
      }
    }
    if (storedLeft) {
      takeStored();
      return true;
    }
    return false;
  }

  /** Selects the newest version up to the revision; false if the key is not visible there. */
  private boolean take(Bytes changedKey, List<Version> versions, boolean isStored) {
    for (var version : versions.reversed()) {
      if (version.main() > revision) {
        continue;
      }
      if (isStored) {
        storedLeft = stored.next();
      }
      return switch (version) {
        case Version.Put(var own, var unused) -> {
          key = changedKey;
          head = own;
          yield true;
        }
        case Version.Delete unused -> false;
      };
    }
    if (isStored) {
      takeStored();
    }
    return isStored;
  }

  private void takeStored() {
    key = stored.key();
    head = stored.head();
    storedLeft = stored.next();
  }

  @Override
  public Bytes key() {
    return key;
  }

  @Override
  public VersionHead head() {
    return head;
  }

  @Override
  public KeyValue load(Bytes candidate, VersionHead candidateHead) {
    return batch.load(candidate, candidateHead);
  }

  @Override
  public void close() {
    stored.close();
  }
}
