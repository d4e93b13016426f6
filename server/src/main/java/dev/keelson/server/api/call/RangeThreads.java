package dev.keelson.server.api.call;

import dev.keelson.machine.time.Clock;
import dev.keelson.server.api.fair.FairQueue;
import dev.keelson.server.api.fair.FairQueue.Ticket;
import dev.keelson.server.api.fair.Flow;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Schedules range reads in fair order, by the time that their flows have used (ADR 17). Every read
 * starts as a short one. If it turns out to be long while all threads but one are busy with long
 * reads, it is abandoned and queued behind them. Thread-safe.
 */
final class RangeThreads {
  /** Charged when a read starts, so that one flow does not get all threads that are free. */
  private static final long START_NANOS = 20_000;

  private final Executor threads;
  private final int maxLong;
  private final int maxQueued;
  private final Clock clock;

  // Guarded by this.
  private final FairQueue<Read> shortReads = new FairQueue<>();
  private final FairQueue<Read> longReads = new FairQueue<>();
  private int busy;
  private int busyLong;
  private boolean closed;

  /** What is known about a read in advance. */
  enum Length {
    /** It can be abandoned and started again. */
    UNKNOWN,
    /** It is expected to be short, and cannot be abandoned. */
    SHORT,
    LONG
  }

  private static final class Read {
    final Flow flow;
    final Length length;
    final Consumer<ReadTurn> work;

    /** Whether it counts in {@link #busyLong}. */
    boolean runsLong;

    Read(Flow flow, Length length, Consumer<ReadTurn> work) {
      this.flow = flow;
      this.length = length;
      this.work = work;
    }
  }

  /**
   * No thread runs yet.
   *
   * @param threads must run {@code maxLong + 1} tasks at once
   */
  RangeThreads(Executor threads, int maxLong, int maxQueued, Clock clock) {
    this.threads = threads;
    this.maxLong = maxLong;
    this.maxQueued = maxQueued;
    this.clock = clock;
  }

  /** False if too many reads wait, or the threads have stopped. */
  boolean offer(Flow flow, Length length, Consumer<ReadTurn> work) {
    synchronized (this) {
      if (closed || !hasRoomFor(flow)) {
        return false;
      }
      queueOf(length).add(flow, new Read(flow, length, work), START_NANOS);
      if (busy > maxLong || (length == Length.LONG && busyLong >= maxLong)) {
        return true;
      }
      busy++;
    }
    try {
      threads.execute(this::work);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /** A full queue has a reserve for flows that are within their share. */
  synchronized boolean hasRoomFor(Flow flow) {
    int queued = queued();
    long capacity = maxQueued * START_NANOS;
    return queued < maxQueued
        || (queued < maxQueued + maxQueued / 4
            && shortReads.fitsShare(flow, START_NANOS, capacity / 2)
            && longReads.fitsShare(flow, START_NANOS, capacity / 2));
  }

  synchronized int queued() {
    return shortReads.size() + longReads.size();
  }

  /** No further read starts. */
  synchronized void close() {
    closed = true;
  }

  private FairQueue<Read> queueOf(Length length) {
    return length == Length.LONG ? longReads : shortReads;
  }

  private void work() {
    for (var ticket = next(); ticket != null; ticket = next()) {
      var read = ticket.item();
      long began = clock.nanoTime();
      boolean postponed = false;
      try {
        read.work.accept(new ReadTurn(() -> mayRunLong(read)));
      } catch (ReadTurn.PostponedException e) {
        postponed = true;
      }
      finish(ticket, clock.nanoTime() - began, postponed);
    }
  }

  private synchronized @Nullable Ticket<Read> next() {
    if (!closed && longReads.size() > 0 && busyLong < maxLong) {
      var ticket = longReads.next();
      ticket.item().runsLong = true;
      busyLong++;
      return ticket;
    }
    if (!closed && shortReads.size() > 0) {
      return shortReads.next();
    }
    busy--;
    return null;
  }

  private synchronized boolean mayRunLong(Read read) {
    if (!read.runsLong
        && (read.length == Length.SHORT || (busyLong < maxLong && longReads.size() == 0))) {
      read.runsLong = true;
      busyLong++;
    }
    return read.runsLong;
  }

  private synchronized void finish(Ticket<Read> ticket, long nanos, boolean postponed) {
    var read = ticket.item();
    queueOf(read.length).finish(ticket, nanos);
    if (read.runsLong) {
      busyLong--;
    }
    if (postponed) {
      longReads.add(read.flow, new Read(read.flow, Length.LONG, read.work), START_NANOS);
    }
  }
}
