package dev.keelson.server.api.service;

import dev.keelson.api.etcdserverpb.SnapshotResponse;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The messages of a snapshot between the thread that makes them and that of the connection. The
 * maker waits while there are many, and learns here when nobody takes them any more.
 */
final class SnapshotQueue {
  /** About a mebibyte. */
  private static final int MAX_MESSAGES = 32;

  /** Waking a thread costs more than making a message: each works on many, then wakes the other. */
  private static final int WAKING = MAX_MESSAGES / 2;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition room = lock.newCondition();
  private final Condition end = lock.newCondition();
  private final ArrayDeque<SnapshotResponse> messages = new ArrayDeque<>(MAX_MESSAGES);
  private final Runnable added;
  private volatile boolean over;

  /**
   * A queue without messages.
   *
   * @param added runs when many messages wait, and before a pause, on the maker's thread
   */
  SnapshotQueue(Runnable added) {
    this.added = added;
  }

  /** The call has ended: the rest is not wanted. */
  static final class EndedException extends IOException {
    private static final long serialVersionUID = 1L;

    private EndedException() {
      super("the snapshot request was canceled");
    }
  }

  /** Adds a message once there is room. */
  void add(SnapshotResponse message) throws EndedException {
    boolean many;
    lock.lock();
    try {
      while (messages.size() == MAX_MESSAGES && !over) {
        room.await();
      }
      requireOpen();
      messages.add(message);
      many = messages.size() >= WAKING;
    } catch (InterruptedException e) {
      throw interrupted();
    } finally {
      lock.unlock();
    }
    if (many) {
      added.run();
    }
  }

  /** The next message; empty if it is not made yet. */
  Optional<SnapshotResponse> poll() {
    lock.lock();
    try {
      var next = Optional.ofNullable(messages.poll());
      if (messages.size() < WAKING) {
        room.signal();
      }
      return next;
    } finally {
      lock.unlock();
    }
  }

  /** Lets the maker rest. */
  void pause(long nanos) throws EndedException {
    added.run();
    lock.lock();
    try {
      for (long left = nanos; left > 0 && !over; ) {
        left = end.awaitNanos(left);
      }
      requireOpen();
    } catch (InterruptedException e) {
      throw interrupted();
    } finally {
      lock.unlock();
    }
  }

  void requireOpen() throws EndedException {
    if (over) {
      throw new EndedException();
    }
  }

  /** Lets go of the messages and of their maker. */
  void end() {
    lock.lock();
    try {
      over = true;
      messages.clear();
      room.signalAll();
      end.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** The member closes. */
  private static EndedException interrupted() {
    Thread.currentThread().interrupt();
    return new EndedException();
  }
}
