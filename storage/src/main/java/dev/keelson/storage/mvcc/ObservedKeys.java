package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import java.util.function.LongConsumer;

/** Serves {@link ReadView#observeScans} and {@link ReadView#observeLoads} for an iterator. */
record ObservedKeys(VisibleKeys keys, Runnable observer, LongConsumer loads)
    implements VisibleKeys {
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
    loads.accept(head.wireBytes());
    return keys.load(key, head);
  }

  @Override
  public void close() {
    keys.close();
  }
}
