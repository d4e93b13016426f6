package dev.keelson.server.backup;

import dev.keelson.machine.work.ThreadPool;
import dev.keelson.storage.mvcc.ReadView;
import dev.keelson.storage.mvcc.StoreContent;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * The backup thread's views of the store. An open view keeps compacted data on disk and the store
 * open, and a call to the backup location can block indefinitely. Another thread can therefore
 * {@link #revoke} the views during such a call, after which the backup thread gets an exception
 * instead of reading on.
 */
final class StoreAccess {
  private final Supplier<ReadView> views;
  private final List<ReadView> open = new ArrayList<>();
  private final Executor revoker =
      new ThreadPool(
          0,
          1,
          Duration.ofSeconds(1),
          new ArrayBlockingQueue<>(1),
          Thread.ofPlatform().daemon().name("keelson-backup-release").factory());
  private boolean inLocation;
  private boolean revoked;

  /** Reads a view. */
  @FunctionalInterface
  interface Reading<T> {
    T read(StoreContent content) throws IOException;
  }

  /** Work that can fail. */
  @FunctionalInterface
  interface Action {
    void run() throws IOException;
  }

  StoreAccess(Supplier<ReadView> views) {
    this.views = views;
  }

  /** Reads the newest state. Calls may be nested. */
  <T> T read(Reading<T> reading) throws IOException {
    boolean outer = enter(false);
    try {
      var view = views.get();
      try {
        opened(view);
        return reading.read(view.content());
      } finally {
        close(view);
      }
    } finally {
      leave(outer);
    }
  }

  /** Runs a call to the backup location, which reads the store only through this class. */
  void inLocation(Action call) throws IOException {
    run(true, call);
  }

  /** The same image, for a call to the backup location. */
  EtcdImage guarded(EtcdImage image) {
    return image.writtenBy(out -> run(false, () -> image.write(new LocationOutput(out))));
  }

  private void run(boolean location, Action action) throws IOException {
    boolean outer = enter(location);
    try {
      action.run();
    } finally {
      leave(outer);
    }
    requireViews();
  }

  private synchronized boolean enter(boolean location) throws IOException {
    requireViews();
    boolean outer = inLocation;
    inLocation = location;
    return outer;
  }

  private synchronized void leave(boolean outer) {
    inLocation = outer;
  }

  private synchronized void requireViews() throws IOException {
    if (revoked) {
      throw new IOException("the backup location did not respond in time");
    }
  }

  private synchronized void opened(ReadView view) {
    open.add(view);
  }

  private synchronized void close(ReadView view) {
    open.removeLast();
    if (!revoked) {
      view.close();
    }
    revoked &= !open.isEmpty();
  }

  /** Closes all views if the backup thread is in a call to the location. Thread-safe. */
  synchronized void revoke() {
    if (inLocation && !revoked && !open.isEmpty()) {
      revoked = true;
      open.forEach(ReadView::close);
    }
  }

  /** Not on the caller's thread: closing the last view of a replaced store joins that thread. */
  void revokeInBackground() {
    try {
      revoker.execute(this::revoke);
    } catch (RejectedExecutionException e) {
      // A revocation is queued already, or no thread can start and the next call tries again.
    }
  }

  private final class LocationOutput extends OutputStream {
    private final OutputStream out;

    LocationOutput(OutputStream out) {
      this.out = out;
    }

    @Override
    public void write(int value) throws IOException {
      inLocation(() -> out.write(value));
    }

    @Override
    public void write(byte[] source, int from, int length) throws IOException {
      inLocation(() -> out.write(source, from, length));
    }

    @Override
    public void flush() throws IOException {
      inLocation(out::flush);
    }
  }
}
