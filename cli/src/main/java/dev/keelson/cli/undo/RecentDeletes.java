package dev.keelson.cli.undo;

import com.google.protobuf.ByteString;
import dev.keelson.cli.ctl.CtlException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The keys that were deleted since the plan. A transaction cannot compare the revision of a delete,
 * so its guard holds for a key that was created and deleted again.
 */
final class RecentDeletes {
  private static final long MAX_BYTES = 64 << 20;

  private final LiveStore store;
  private final Optional<History> history;
  private final Scope scope;
  private final Revisions own;
  private final Map<ByteString, Long> deletes = new HashMap<>();
  private long bytes;
  private long checked;

  /**
   * @param history empty if such a delete is no conflict
   * @param own the revisions that the undo is known to have written
   */
  RecentDeletes(LiveStore store, Optional<History> history, Plan plan, Revisions own) {
    this.store = store;
    this.history = history;
    this.scope = plan.scope();
    this.own = own;
    this.checked = plan.revision();
  }

  /**
   * Reads the changes up to now. A gap must not stop the undo, because the same compaction may have
   * left the plan with the only copy of the earlier values.
   */
  Optional<History.Gap> update() throws CtlException {
    if (history.isEmpty()) {
      return Optional.empty();
    }
    long now = store.revision(scope);
    while (own.contains(checked + 1)) {
      checked++;
    }
    var gap = history.get().knownChanges(scope, checked, now, this::add);
    checked = now;
    if (bytes > MAX_BYTES) {
      throw CtlException.failed("another client is deleting many of these keys: stop it first");
    }
    return gap;
  }

  private void add(Version version) {
    if (!version.exists()
        && !own.contains(version.revision())
        && bytes <= MAX_BYTES
        && deletes.put(version.key(), version.revision()) == null) {
      bytes += version.bytes();
    }
  }

  /** The revision of the key's last delete since the plan; 0 if there was none. */
  long revisionOf(ByteString key) {
    return deletes.getOrDefault(key, 0L);
  }
}
