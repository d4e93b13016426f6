package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;

/** Receives every put and delete on the apply thread, however the key was changed. */
@FunctionalInterface
public interface SizeListener {
  /** The size of a key that does not exist. */
  long ABSENT = -1;

  /** Each size is the length of the key plus that of its value, or {@link #ABSENT}. */
  void changed(Bytes key, long before, long after);
}
