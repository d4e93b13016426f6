package dev.keelson.client;

/** Receives changes, one call at a time, on the client's executor. May block. */
@FunctionalInterface
public interface WatchListener {
  /**
   * Receives the changes of one revision. Each revision comes once, in order, and none is left out.
   */
  void changed(Changes changes);

  /**
   * The watch has ended by itself; no more changes follow. The reasons are:
   *
   * <ul>
   *   <li>{@link CompactedException}: history that is needed was compacted, or does not exist in a
   *       restored store; read the keys again;
   *   <li>{@link AccessDeniedException} or {@link InvalidRequestException}: the server refused the
   *       watch;
   *   <li>{@link ClientClosedException}: the client was closed before the watcher;
   *   <li>any exception that {@link #changed} has thrown, or the executor when it refused the
   *       listener. An {@link Error} is the cause of an {@link IllegalStateException}.
   * </ul>
   */
  default void failed(RuntimeException failure) {}
}
