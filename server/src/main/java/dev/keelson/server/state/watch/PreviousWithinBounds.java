package dev.keelson.server.state.watch;

import dev.keelson.storage.mvcc.Change;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.ReadMemory;
import java.util.Optional;

/**
 * The previous values that the hub reads for one revision, within a limit of memory: one delete may
 * remove more than the heap can hold. Not thread-safe; expects changes in order.
 */
final class PreviousWithinBounds implements WatchEvent.PreviousValues {
  private final WatchEvent.PreviousValues source;
  private final long maxBytes;
  private long revision;
  private long bytes;
  private long incompleteRevision;

  PreviousWithinBounds(WatchEvent.PreviousValues source, WatchLimits limits) {
    this.source = source;
    this.maxBytes = limits.maxRevisionBytes();
  }

  @Override
  public Optional<KeyValue> before(Change change) {
    long main = change.revision().main();
    if (main != revision) {
      revision = main;
      bytes = 0;
    }
    if (bytes >= maxBytes) {
      incompleteRevision = main;
      return Optional.empty();
    }
    var before = source.before(change);
    bytes += before.map(ReadMemory::footprint).orElse(0L);
    return before;
  }

  /** Whether a value of this revision was left out, so that its events must not be sent. */
  boolean isIncomplete(long main) {
    return incompleteRevision == main;
  }
}
