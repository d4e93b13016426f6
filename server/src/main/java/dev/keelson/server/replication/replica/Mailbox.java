package dev.keelson.server.replication.replica;

import dev.keelson.machine.work.Worker;
import java.util.ArrayDeque;
import java.util.List;

/**
 * A bounded hand-over to one owner, a worker. Any thread offers, only the owner drains; once it has
 * ended, anybody may. An empty mailbox is checked without a lock, and holds no memory for its
 * capacity.
 */
final class Mailbox<T> {
  private final ArrayDeque<T> queue = new ArrayDeque<>();
  private final int capacity;
  private final Worker owner;
  private volatile int size;

  Mailbox(int capacity, Worker owner) {
    this.capacity = capacity;
    this.owner = owner;
  }

  /** False when full: the caller sheds the item, it does not wait. */
  boolean offer(T item) {
    synchronized (queue) {
      if (queue.size() == capacity) {
        return false;
      }
      queue.add(item);
      size = queue.size();
    }
    owner.wake();
    return true;
  }

  /** Takes all that has gathered, up to a limit: batching comes from load, not from a timer. */
  void drainTo(List<? super T> target, int limit) {
    if (size == 0) {
      return;
    }
    synchronized (queue) {
      for (int left = Math.min(limit, queue.size()); left > 0; left--) {
        target.add(queue.remove());
      }
      size = queue.size();
    }
  }

  int size() {
    return size;
  }

  boolean isEmpty() {
    return size == 0;
  }
}
