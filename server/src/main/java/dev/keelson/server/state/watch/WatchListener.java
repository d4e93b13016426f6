package dev.keelson.server.state.watch;

import dev.keelson.storage.mvcc.Change;
import java.util.List;

/** Receives changes within the member, on the hub's thread; must not block. */
public interface WatchListener {
  /** Changes in order, each once. Only a very large revision takes several calls. */
  void changed(List<Change> changes);

  /** The next revision was compacted, or cannot be read (0); no more changes follow. */
  void compacted(long compactRevision);

  /** Too many watchers exist; no changes follow. */
  void refused(String reason);
}
