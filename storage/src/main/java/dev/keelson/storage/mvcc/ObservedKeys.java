package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;

/** Reports each key that another iterator finds; see {@link ReadView#observeScans}. */
record ObservedKeys(VisibleKeys keys, Runnable observer) implements VisibleKeys {
  @Override
  public boolean next() {
    boolean found = keys.next();
    if (found) {
      observer.run();
    }
    return found;
  }

  @Override
  public Bytes key() {
    return keys.key();
  }

  @Override
  public VersionHead head() {
    return keys.head();
  }

  @Override
  public KeyValue load(Bytes key, VersionHead head) {
    return keys.load(key, head);
  }

  @Override
  public void close() {
    keys.close();
  }
}
