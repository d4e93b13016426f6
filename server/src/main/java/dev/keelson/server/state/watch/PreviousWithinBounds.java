package dev.keelson.server.state.watch;

import dev.keelson.storage.mvcc.Change;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.ReadMemory;
import java.util.Optional;

/**
 * Previous values of one revision, within a bound of memory. The events of a revision are sent
 * together (W14), and one delete may remove more than the heap can hold. Values past the bound are
 * left out like compacted ones (W10). Not thread-safe; expects changes in order.
 */
final class PreviousWithinBounds implements WatchEvent.PreviousValues {
  private final WatchEvent.PreviousValues source;
  private final long maxBytes;
  private long revision;
  private long bytes;

  PreviousWithinBounds(WatchEvent.PreviousValues source, WatchLimits limits) {
    this.source = source;
    this.maxBytes = limits.maxWaitingBytes();
  }

  @Override
  public Optional<KeyValue> before(Change change) {
    long main = change.revision().main();
    if (main != revision) {
      revision = main;
      bytes = 0;
    }
    if (bytes >= maxBytes) {
      return Optional.empty();
    }
    var before = source.before(change);
    bytes += before.map(ReadMemory::footprint).orElse(0L);
    return before;
  }
}
