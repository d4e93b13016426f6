package dev.keelson.storage.wal;

import dev.keelson.raft.Entry;
import dev.keelson.raft.Invariant;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.LogReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The log as the consensus core sees it: everything that was submitted, written yet or not. An
 * entry leaves the memory only when the writer has it in its file, so that it can always be read.
 * Confined to the core's thread; the writer only reports the number of appends that are in the
 * file.
 */
final class LogView implements LogReader {
  private final SegmentReader disk;
  private final long maxTailBytes;
  private final LogTail tail;
  private final TermRuns terms;
  private LogPosition base;
  private long accepted;

  /**
   * Appends that may not be written yet, by first index, ascending. An append that starts at or
   * before others makes those irrelevant, as it is written after them.
   */
  private final Deque<Unwritten> unwritten = new ArrayDeque<>();

  private record Unwritten(long ticket, long firstIndex) {}

  LogView(SegmentReader disk, long maxTailBytes, LogPosition base) {
    this.disk = disk;
    this.maxTailBytes = maxTailBytes;
    this.base = base;
    this.tail = new LogTail(base.index() + 1);
    this.terms = new TermRuns(base);
  }

  LogPosition base() {
    return base;
  }

  /** The approximate memory of the newest entries. */
  long tailBytes() {
    return tail.bytes();
  }

  LogPosition last() {
    return new LogPosition(termAt(lastIndex()), lastIndex());
  }

  /** Adds submitted entries. Returns the ticket of this append: the number of all so far. */
  long accept(List<Entry> entries) {
    accepted++;
    if (!entries.isEmpty()) {
      long first = entries.getFirst().index();
      Invariant.check(
          first > base.index() && first <= lastIndex() + 1,
          "cannot append at %d to a log with entries %d to %d",
          first,
          firstIndex(),
          lastIndex());
      while (!unwritten.isEmpty() && unwritten.getLast().firstIndex() >= first) {
        unwritten.removeLast();
      }
      unwritten.addLast(new Unwritten(accepted, first));
      tail.truncateFrom(first);
      terms.truncateFrom(first);
      for (Entry entry : entries) {
        tail.add(entry);
        terms.add(entry.index(), entry.term());
      }
    }
    return accepted;
  }

  /** All appends up to this ticket are in the file: drops the oldest entries from memory. */
  void trim(long writtenTicket) {
    while (!unwritten.isEmpty() && unwritten.getFirst().ticket() <= writtenTicket) {
      unwritten.removeFirst();
    }
    long keepFrom = unwritten.isEmpty() ? tail.endIndex() : unwritten.getFirst().firstIndex();
    while (tail.bytes() > maxTailBytes && tail.firstIndex() < keepFrom) {
      tail.removeFirst();
    }
  }

  /** The log begins after this index from now on. */
  void release(long upToIndex) throws IOException {
    if (upToIndex <= base.index()) {
      return;
    }
    Invariant.check(
        upToIndex <= lastIndex(),
        "cannot release up to %d: the log ends at %d",
        upToIndex,
        lastIndex());
    base = new LogPosition(termAt(upToIndex), upToIndex);
    terms.releaseBelow(upToIndex);
    while (tail.firstIndex() <= upToIndex) {
      tail.removeFirst();
    }
    disk.close();
  }

  /** The log is empty and continues after this position. */
  void reset(LogPosition newBase) throws IOException {
    base = newBase;
    tail.clear(newBase.index() + 1);
    terms.clear(newBase);
    unwritten.clear();
    disk.close();
  }

  @Override
  public long firstIndex() {
    return base.index() + 1;
  }

  @Override
  public long lastIndex() {
    return tail.endIndex() - 1;
  }

  @Override
  public long termAt(long index) {
    if (index < base.index() || index > lastIndex()) {
      throw new IllegalArgumentException(
          "no term at " + index + " in a log from " + firstIndex() + " to " + lastIndex());
    }
    return terms.termAt(index);
  }

  /**
   * {@inheritDoc}
   *
   * @throws UncheckedIOException if an entry must be read from disk and cannot be
   */
  @Override
  public List<Entry> read(long from, long to, long maxBytes) {
    if (from >= to || from < firstIndex() || to > lastIndex() + 1) {
      throw new IllegalArgumentException(
          "entries ["
              + from
              + ", "
              + to
              + ") are outside the log from "
              + firstIndex()
              + " to "
              + lastIndex());
    }
    var entries = new ArrayList<Entry>((int) Math.min(to - from, 64));
    var budget = new ByteBudget(maxBytes);
    long fromDisk = Math.min(to, tail.firstIndex());
    if (from < fromDisk) {
      try {
        disk.read(from, fromDisk, budget, entries);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    // If a disk read stopped at the limit of bytes, the next entry is below the tail.
    for (long index = from + entries.size(); index >= tail.firstIndex() && index < to; index++) {
      Entry entry = tail.get(index);
      if (!budget.take(entry.payload().length())) {
        break;
      }
      entries.add(entry);
    }
    return entries;
  }

  void close() throws IOException {
    disk.close();
  }
}
