package dev.keelson.server.state.watch;

import dev.keelson.raft.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Finds the watchers of a key at a cost that depends on their number: watchers of single keys by
 * hash, those of ranges in a tree.
 */
final class WatcherIndex {
  private final Map<Bytes, WatcherGroup> ofKeys = new HashMap<>();
  private final RangeTree ofRanges;
  private int size;

  WatcherIndex(RandomGenerator random) {
    this.ofRanges = new RangeTree(random);
  }

  void add(Watcher watcher) {
    size++;
    if (watcher.rangeEnd == null) {
      ofKeys.merge(Bytes.wrap(watcher.key), watcher, (group, unused) -> group.add(watcher));
    } else {
      ofRanges.add(watcher.key, watcher.rangeEnd, watcher);
    }
  }

  void remove(Watcher watcher) {
    size--;
    if (watcher.rangeEnd == null) {
      ofKeys.compute(
          Bytes.wrap(watcher.key),
          (key, group) -> {
            if (group == null) {
              throw new IllegalStateException("a watcher is missing from its index");
            }
            return group.remove(watcher);
          });
    } else {
      ofRanges.remove(watcher.key, watcher.rangeEnd, watcher);
    }
  }

  /** Calls the action for every watcher. The index must not change meanwhile. */
  void forEach(Consumer<Watcher> action) {
    ofKeys.values().forEach(set -> set.forEach(action));
    ofRanges.forEach(action);
  }

  /** Calls the action for every watcher of the key. The index must not change meanwhile. */
  void forEach(Bytes key, Consumer<Watcher> action) {
    if (size == 0) {
      return;
    }
    var set = ofKeys.get(key);
    if (set != null) {
      set.forEach(action);
    }
    ofRanges.forEach(key, action);
  }
}
