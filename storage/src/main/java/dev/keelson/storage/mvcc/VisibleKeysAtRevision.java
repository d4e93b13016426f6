package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.engine.EngineIterator;
import dev.keelson.storage.mvcc.engine.Family;

/**
 * The visible keys at an earlier revision: for each key the newest version up to it, unless that is
 * a delete (M7).
 */
final class VisibleKeysAtRevision implements VisibleKeys {
  // After this many steps a seek is cheaper than stepping over the other versions of a key.
  private static final int STEPS_BEFORE_SEEK = 4;

  private final CachedValues values;
  private final EngineIterator entries;
  private final long revision;
  private boolean hasStarted;
  private boolean onEntry;

  /** The key of the entry that the iterator is on: each look costs a call of the engine. */
  private byte[] current = new byte[0];

  private byte[] entry = new byte[0];
  private byte[] value = new byte[0];

  VisibleKeysAtRevision(CachedValues values, KeyRange range) {
    this.values = values;
    this.revision = values.revision();
    var bounds = ScanBounds.history(range);
    this.entries =
        values.engine().iterate(Family.HISTORY, bounds.from().toArray(), bounds.to().toArray());
  }

  private void isOn(boolean found) {
    onEntry = found;
    if (found) {
      current = entries.key();
    }
  }

  @Override
  public boolean next() {
    if (!hasStarted) { // not in the constructor, where a failed read would leak the iterator
      hasStarted = true;
      isOn(entries.next());
    }
    while (onEntry) {
      entry = current;
      if (KeyCodec.historyMain(entry) > revision) {
        skipNewer();
        continue;
      }
      value = entries.value();
      skipOlder();
      if (value.length > 0) {
        return true;
      }
    }
    return false;
  }

  /** Moves past versions newer than the revision, to this key's visible one or to another key. */
  private void skipNewer() {
    for (int i = 0; i < STEPS_BEFORE_SEEK; i++) {
      isOn(entries.next());
      if (!onEntry
          || !KeyCodec.isSameKey(current, entry)
          || KeyCodec.historyMain(current) <= revision) {
        return;
      }
    }
    isOn(entries.seek(KeyCodec.historySeek(entry, revision)));
  }

  private void skipOlder() {
    for (int i = 0; i < STEPS_BEFORE_SEEK; i++) {
      isOn(entries.next());
      if (!onEntry || !KeyCodec.isSameKey(current, entry)) {
        return;
      }
    }
    isOn(entries.seek(KeyCodec.historyEnd(entry)));
  }

  @Override
  public Bytes key() {
    return KeyCodec.keyOf(entry);
  }

  @Override
  public VersionHead head() {
    return VersionHead.decode(value);
  }

  @Override
  public KeyValue load(Bytes key, VersionHead head) {
    return values.load(key, head);
  }

  @Override
  public void close() {
    entries.close();
  }
}
