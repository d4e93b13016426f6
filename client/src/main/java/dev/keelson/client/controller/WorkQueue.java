package dev.keelson.client.controller;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keys that wait for a worker, in the order in which they are due. A key has at most one entry and
 * one worker, so the number of keys limits the queue. Thread-safe.
 */
final class WorkQueue {
  /** Longer than any program runs, and short enough not to overflow. */
  private static final Duration LONGEST = Duration.ofDays(36_500);

  private final LongSupplier clock;
  private final long origin;
  private final long firstBackoff;
  private final long maxBackoff;
  private final Map<String, Entry> entries = new HashMap<>();
  private final NavigableSet<Entry> waiting =
      new TreeSet<>(Comparator.<Entry>comparingLong(e -> e.due).thenComparingLong(e -> e.order));
  private long scheduled;
  private boolean closed;

  private static final class Entry {
    final String key;
    long due;
    long order;
    long backoff;
    boolean running;
    boolean addedWhileRunning;

    Entry(String key) {
      this.key = key;
    }
  }

  WorkQueue(LongSupplier nanoClock, Duration firstBackoff, Duration maxBackoff) {
    this.clock = nanoClock;
    this.origin = nanoClock.getAsLong();
    this.firstBackoff = nanos(firstBackoff);
    this.maxBackoff = nanos(maxBackoff);
  }

  static long nanos(Duration duration) {
    return (duration.compareTo(LONGEST) > 0 ? LONGEST : duration).toNanos();
  }

  /** Makes the key due now, or as soon as its worker has finished. */
  synchronized void add(String key) {
    Entry entry = entries.get(key);
    if (entry == null) {
      entry = new Entry(key);
      entries.put(key, entry);
      schedule(entry, 0);
    } else if (entry.running) {
      entry.addedWhileRunning = true;
    } else if (entry.due > now()) {
      waiting.remove(entry);
      schedule(entry, 0);
    }
  }

  /** Returns a key that is due. The caller must report {@link #succeeded} or {@link #failed}. */
  synchronized Optional<String> poll() {
    if (closed || waiting.isEmpty() || waiting.first().due > now()) {
      return Optional.empty();
    }
    Entry entry = waiting.first();
    waiting.remove(entry);
    entry.running = true;
    return Optional.of(entry.key);
  }

  /** Waits for {@link #poll}. Returns empty once the queue is closed. */
  synchronized Optional<String> take() throws InterruptedException {
    Optional<String> key = poll();
    while (key.isEmpty() && !closed) {
      TimeUnit.NANOSECONDS.timedWait(
          this, waiting.isEmpty() ? nanos(LONGEST) : waiting.first().due - now());
      key = poll();
    }
    return key;
  }

  synchronized void succeeded(String key, Result result) {
    Entry entry = running(key);
    entry.backoff = 0;
    if (entry.addedWhileRunning || result.delay().isPresent()) {
      requeue(entry, nanos(result.delay().orElse(Duration.ZERO)));
    } else {
      entries.remove(key);
    }
  }

  synchronized void failed(String key) {
    Entry entry = running(key);
    entry.backoff = entry.backoff == 0 ? firstBackoff : Math.min(2 * entry.backoff, maxBackoff);
    requeue(entry, entry.backoff);
  }

  synchronized int size() {
    return entries.size();
  }

  synchronized boolean isClosed() {
    return closed;
  }

  synchronized void close() {
    closed = true;
    notifyAll();
  }

  private Entry running(String key) {
    Entry entry = entries.get(key);
    if (entry == null || !entry.running) {
      throw new IllegalStateException("no worker has the key " + key);
    }
    return entry;
  }

  private void requeue(Entry entry, long delay) {
    schedule(entry, entry.addedWhileRunning ? 0 : delay);
    entry.running = false;
    entry.addedWhileRunning = false;
  }

  private void schedule(Entry entry, long delay) {
    entry.due = now() + delay;
    entry.order = scheduled++;
    waiting.add(entry);
    notifyAll();
  }

  private long now() {
    return clock.getAsLong() - origin;
  }
}
