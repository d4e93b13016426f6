package dev.keelson.server.state.watch;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The watchers of the same keys. Most keys have one, which is its own group. */
sealed interface WatcherGroup permits Watcher, WatcherSet {
  /** Returns the group that replaces this one. */
  WatcherGroup add(Watcher watcher);

  /** Returns the group that replaces this one, or null if no watcher remains. */
  @Nullable WatcherGroup remove(Watcher watcher);

  void forEach(Consumer<Watcher> action);
}
