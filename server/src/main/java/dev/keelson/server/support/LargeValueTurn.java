package dev.keelson.server.support;

import dev.keelson.storage.mvcc.ReadMemory;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets one thread at a time load and encode very large values (MEM-bound). That takes several
 * copies of a value, and the number of threads that read grows with the processors. A read gets its
 * turn when it meets such a value, and keeps it until it is closed, so it must not wait for a
 * client or another thread in between. Confined to one thread.
 */
public final class LargeValueTurn implements ReadMemory, AutoCloseable {
  /** A value or request above this size is very large. The default request limit is far below. */
  public static final int VERY_LARGE_BYTES = 8 << 20;

  /** Static, because all members of a process share its heap. */
  private static final ReentrantLock LOCK = new ReentrantLock(true);

  private boolean held;

  @Override
  public void take(long bytes) {
    if (bytes > VERY_LARGE_BYTES && !held) {
      LOCK.lock();
      held = true;
    }
  }

  @Override
  public void close() {
    if (held) {
      held = false;
      LOCK.unlock();
    }
  }
}
