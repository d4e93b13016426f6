package dev.keelson.server.replication.replica;

import dev.keelson.machine.work.Worker;
import dev.keelson.raft.Input;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Changes of peer connections that wait for the replica thread, in order. None is dropped: an event
 * that occurs again replaces the earlier one, which limits their number. Thread-safe.
 */
final class ConnectionEvents {
  private final Set<Input> events = new LinkedHashSet<>();
  private final Worker owner;
  private volatile boolean empty = true;

  ConnectionEvents(Worker owner) {
    this.owner = owner;
  }

  void add(Input event) {
    synchronized (events) {
      events.remove(event);
      events.add(event);
      empty = false;
    }
    owner.wake();
  }

  void drainTo(List<Input> target) {
    if (empty) {
      return;
    }
    synchronized (events) {
      target.addAll(events);
      events.clear();
      empty = true;
    }
  }

  boolean isEmpty() {
    return empty;
  }
}
