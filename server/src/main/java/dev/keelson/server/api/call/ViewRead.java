package dev.keelson.server.api.call;

import dev.keelson.storage.mvcc.ReadView;
import java.util.List;
import java.util.function.Supplier;

/**
 * A read that a call waits for. It ends when {@link #run} returns or {@link #failed} is called. A
 * range read may be interrupted by an exception from its view and run again.
 */
public interface ViewRead {
  void run(ReadView view);

  /** After {@link #run} on a read thread: see {@link ReadTurn#scanBytes}. */
  default void scanned(long bytes) {}

  /** The store could not be read. */
  void failed(RuntimeException cause);

  /** Runs reads on one view of the store; what one of them throws is its own failure. */
  static void runAll(List<ViewRead> reads, Supplier<ReadView> views) {
    ReadView view;
    try {
      view = views.get();
    } catch (RuntimeException e) {
      reads.forEach(read -> read.failed(e));
      return;
    }
    try (view) {
      for (var read : reads) {
        try {
          read.run(view);
        } catch (RuntimeException e) {
          read.failed(e);
        }
      }
    }
  }
}
