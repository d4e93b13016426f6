package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.engine.EngineIterator;
import dev.keelson.storage.mvcc.engine.Family;

/** The visible keys at the newest revision: one small entry each, however long their history is. */
final class LatestVisibleKeys implements VisibleKeys {
  private final CachedValues values;
  private final EngineIterator entries;
  private final byte[] head = new byte[VersionHead.MAX_BYTES];

  LatestVisibleKeys(CachedValues values, KeyRange range) {
    this.values = values;
    var bounds = ScanBounds.latest(range);
    this.entries =
        values.engine().iterate(Family.LATEST, bounds.from().toArray(), bounds.to().toArray());
  }

  @Override
  public boolean next() {
    return entries.next();
  }

  @Override
  public Bytes key() {
    return Bytes.wrap(entries.key());
  }

  @Override
  public VersionHead head() {
    return VersionHead.read(new ByteCursor(head, 0, entries.value(head)));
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
