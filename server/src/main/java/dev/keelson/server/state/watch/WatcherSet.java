package dev.keelson.server.state.watch;

import java.util.Arrays;
import java.util.function.Consumer;

/** Several watchers of the same keys, in no order. A watcher is in one set at most. */
final class WatcherSet implements WatcherGroup {
  private Watcher[] watchers;
  private int size;

  WatcherSet(Watcher first) {
    first.slot = 0;
    watchers = new Watcher[] {first};
    size = 1;
  }

  @Override
  public WatcherGroup add(Watcher watcher) {
    if (size == watchers.length) {
      watchers = Arrays.copyOf(watchers, size * 2);
    }
    watcher.slot = size;
    watchers[size++] = watcher;
    return this;
  }

  @Override
  public WatcherGroup remove(Watcher watcher) {
    var last = watchers[--size];
    watchers[watcher.slot] = last;
    last.slot = watcher.slot;
    watchers[size] = watchers[0]; // drops the reference to the watcher that was moved
    if (size > 4 && size < watchers.length / 4) {
      watchers = Arrays.copyOf(watchers, size * 2);
    }
    return size == 1 ? watchers[0] : this;
  }

  @Override
  public void forEach(Consumer<Watcher> action) {
    for (int i = 0; i < size; i++) {
      action.accept(watchers[i]);
    }
  }
}
