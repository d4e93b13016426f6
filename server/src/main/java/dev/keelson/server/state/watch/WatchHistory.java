package dev.keelson.server.state.watch;

import dev.keelson.storage.mvcc.Change;
import dev.keelson.storage.mvcc.ChangeLog;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.Revision;
import java.util.Optional;

/** The store as watchers need it. Thread-safe. */
public interface WatchHistory {
  /** The newest revision that readers see. */
  long revision();

  /** The compacted revision that readers see. */
  default long compactRevision() {
    try (var view = open()) {
      return view.compactRevision();
    }
  }

  /** Opens a view of the newest state, for one thread, which closes it. */
  View open();

  /** The store at one moment. */
  interface View extends AutoCloseable, WatchEvent.PreviousValues {
    long revision();

    /** The compacted revision; -1 if nothing was ever compacted. */
    long compactRevision();

    /**
     * The changes from {@code from} to the end of revision {@code to}; {@code from} is not below
     * the compacted revision.
     */
    ChangeLog changes(Revision from, long to);

    /** The same from the start of a revision. */
    default ChangeLog changes(long from, long to) {
      return changes(new Revision(from, 0), to);
    }

    @Override
    Optional<KeyValue> before(Change change);

    @Override
    void close();
  }
}
