package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.engine.EngineIterator;
import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.Family;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Visits the keys of some intervals in order. Each step does a limited amount of work, also among
 * millions of deleted keys, so a caller can stop at any time and resume in another view. Used by
 * one thread, and closed before its view.
 */
public final class KeyCursor implements AutoCloseable {
  private final EngineReader reader;
  private final Deque<KeyInterval> intervals;
  private final Optional<Past> past;
  private Bytes position = Bytes.EMPTY;
  private @Nullable EngineIterator entries;

  /** Whether the iterator's next entry is the first at or after the position. */
  private boolean adjacent;

  /** Selects the newest version up to a revision; a delete only from {@code oldestDelete} on. */
  record Past(long revision, long oldestDelete) {}

  KeyCursor(EngineReader reader, List<KeyInterval> intervals, Optional<Past> past) {
    this.reader = reader;
    this.intervals = new ArrayDeque<>(intervals);
    this.past = past;
    skipTo(Bytes.EMPTY);
  }

  /** Whether all keys were visited. */
  public boolean isDone() {
    return intervals.isEmpty();
  }

  /** Where the cursor continues. It is within one of the intervals unless the cursor is done. */
  public Bytes position() {
    return position;
  }

  /** Skips the keys before this one. Never moves backward. */
  public void skipTo(Bytes key) {
    adjacent = false;
    moveTo(key);
  }

  private void moveTo(Bytes key) {
    position = key.compareTo(position) > 0 ? key : position;
    while (!isDone() && !intervals.getFirst().contains(position)) {
      if (position.compareTo(intervals.getFirst().from()) < 0) {
        position = intervals.getFirst().from();
      } else {
        finishInterval();
      }
    }
  }

  private void finishInterval() {
    close();
    adjacent = false;
    intervals.removeFirst();
  }

  /** Advances the position. Returns the next key, or nothing if this step did not reach one. */
  public Optional<KeyVersion> step() {
    if (isDone()) {
      return Optional.empty();
    }
    var open = entries == null ? open(intervals.getFirst()) : entries;
    entries = open;
    return past.isPresent() ? stepInHistory(open, past.get()) : stepInLatest(open);
  }

  private EngineIterator open(KeyInterval interval) {
    return past.isPresent()
        ? reader.iterateInSteps(
            Family.HISTORY,
            KeyCodec.historyBound(interval.from()),
            KeyCodec.historyBound(interval.to()))
        : reader.iterateInSteps(Family.LATEST, interval.from().toArray(), interval.to().toArray());
  }

  private Optional<KeyVersion> stepInLatest(EngineIterator open) {
    if (!(adjacent ? open.next() : open.seek(position.toArray()))) {
      return continueAt(open.stoppedAt().map(Bytes::wrap));
    }
    var found = KeyVersion.of(Bytes.wrap(open.key()), VersionHead.decode(open.value()));
    adjacent = true;
    moveTo(ScanBounds.after(found.key()));
    return Optional.of(found);
  }

  private Optional<KeyVersion> stepInHistory(EngineIterator open, Past at) {
    if (!open.seek(KeyCodec.historyKey(position, at.revision(), Integer.MAX_VALUE))) {
      // Compaction removes the oldest versions first: after a removed one, the key has no others.
      return continueAt(
          open.stoppedAt()
              .map(KeyCodec::keyOf)
              .map(key -> key.equals(position) ? ScanBounds.after(key) : key));
    }
    var found = KeyVersion.ofHistory(open.key(), open.value());
    if (found.revision().main() > at.revision()) {
      return continueAt(Optional.of(found.key()));
    }
    skipTo(ScanBounds.after(found.key()));
    boolean isHidden = found.isDelete() && found.revision().main() < at.oldestDelete();
    return isHidden ? Optional.empty() : Optional.of(found);
  }

  /** Continues at a key, or else in the next interval. */
  private Optional<KeyVersion> continueAt(Optional<Bytes> key) {
    if (key.isEmpty()) {
      finishInterval();
    }
    skipTo(key.orElse(position));
    return Optional.empty();
  }

  @Override
  public void close() {
    if (entries != null) {
      entries.close();
      entries = null;
    }
  }
}
