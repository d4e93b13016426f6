package dev.keelson.etcd.wal;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.etcd.wire.Fields;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The end of an etcd member's log: the entries that its database may lack. It is read once to know
 * which entries later ones have replaced, and again for each {@link #forEach}.
 */
public final class EtcdLog {
  /** Takes records, and the number of entries before each. */
  @FunctionalInterface
  private interface RecordConsumer {
    void record(Segment segment, long entriesBefore, LogRecord record) throws IOException;
  }

  /**
   * Entries of one term that were written one after the other.
   *
   * @param place the number of entries that were written before the first one
   */
  private record Run(long term, long place) {}

  /**
   * The record of a snapshot that the member took or received.
   *
   * @param place the number of entries that were written before it
   */
  private record Snapshot(long index, long term, long place) {}

  private final List<Segment> segments;
  private final long after;

  /** The entries that count, without a gap up to {@link #lastIndex}, by the first index of each. */
  private final NavigableMap<Long, Run> runs = new TreeMap<>();

  private final List<Snapshot> snapshots = new ArrayList<>();
  private long written;
  private long lastIndex;
  private long lastTerm;
  private long commit;
  private long nodeId;
  private long clusterId;

  private EtcdLog(List<Segment> segments, long after) {
    this.segments = segments;
    this.after = after;
  }

  /**
   * Opens the log behind a database.
   *
   * @param directory {@code member/wal}, or what {@code --wal-dir} named
   * @param after the index up to which the database is complete
   */
  public static EtcdLog open(Path directory, long after) throws IOException {
    var log = new EtcdLog(Segment.from(directory, after), after);
    log.read(log::note);
    log.newestSnapshot().ifPresent(log::endAtIfReceivedLast);
    return log;
  }

  /** The index of the last entry; {@code after} if there is none behind it. */
  public long lastIndex() {
    return Math.max(lastIndex, after);
  }

  /** The term of the last entry, which the database may have. */
  public long lastTerm() {
    return lastTerm;
  }

  /**
   * Up to here entries are known to be committed. A member alone has committed all that it has; one
   * of several may have written the later ones in vain.
   */
  public long commit() {
    return commit;
  }

  public long nodeId() {
    return nodeId;
  }

  public long clusterId() {
    return clusterId;
  }

  /**
   * The index of the last snapshot that the log counts on, 0 if there is none. If it is above that
   * of the database, a newer database lies beside it as {@code <index>.snap.db}.
   */
  public long snapshotIndex() {
    return newestSnapshot().map(Snapshot::index).orElse(0L);
  }

  /** Whether etcd would start from a snapshot file with this position. */
  public boolean hasSnapshot(long term, long index) {
    return index <= commit
        && snapshots.stream().anyMatch(known -> known.index == index && known.term == term);
  }

  /** A record beyond the commit index is left over from a crash, and etcd ignores it. */
  private Optional<Snapshot> newestSnapshot() {
    return snapshots.stream()
        .filter(snapshot -> snapshot.index <= commit)
        .max(Comparator.comparingLong(Snapshot::index));
  }

  /** A snapshot from the leader replaces the whole log, including entries beyond its index. */
  private void endAtIfReceivedLast(Snapshot snapshot) {
    var run = runs.floorEntry(snapshot.index);
    boolean conflicts = run != null && run.getValue().term != snapshot.term;
    if (snapshot.index > lastIndex || (conflicts && snapshot.place == written)) {
      runs.clear();
      lastIndex = snapshot.index;
      lastTerm = snapshot.term;
    }
  }

  /** Throws a {@link LogException} if entries behind {@code after} are missing. */
  public void requireComplete() throws LogException {
    long first = runs.isEmpty() ? lastIndex + 1 : runs.firstKey();
    if (first > after + 1) {
      throw new LogException(
          segments.getFirst().file(),
          "entry %d follows entry %d: the entries in between are missing".formatted(first, after));
    }
  }

  /** Reports the entries behind {@code after}, without those that were replaced. */
  public void forEach(EntryConsumer entries) throws IOException {
    requireComplete();
    read(
        (segment, place, record) -> {
          if (record.type() == LogRecord.ENTRY) {
            LogEntry entry = entry(segment, record);
            if (entry.index() > after && counts(entry.index(), place)) {
              entries.entry(entry);
            }
          }
        });
  }

  private boolean counts(long index, long place) {
    var run = runs.floorEntry(index);
    return run != null
        && index <= lastIndex
        && place - run.getValue().place == index - run.getKey();
  }

  private void note(Segment segment, long place, LogRecord record) throws IOException {
    switch (record.type()) {
      case LogRecord.ENTRY -> note(place, entry(segment, record));
      case LogRecord.METADATA -> {
        nodeId = fields(segment, record).number(1);
        clusterId = fields(segment, record).number(2);
      }
      case LogRecord.STATE -> commit = fields(segment, record).number(3);
      case LogRecord.SNAPSHOT -> {
        var snapshot = fields(segment, record);
        snapshots.add(new Snapshot(snapshot.number(1), snapshot.number(2), place));
      }
      default -> {}
    }
  }

  /** An entry replaces all from its index on, also where the database has that index already. */
  private void note(long place, LogEntry entry) {
    if (entry.index() > lastIndex + 1) {
      runs.clear(); // a snapshot stands for all before it
    }
    if (runs.isEmpty() || entry.index() <= lastIndex || entry.term() != lastTerm) {
      runs.tailMap(entry.index(), true).clear();
      runs.put(entry.index(), new Run(entry.term(), place));
    }
    written = place + 1;
    lastIndex = entry.index();
    lastTerm = entry.term();
  }

  private void read(RecordConsumer records) throws IOException {
    Optional<RunningCrc> crc = Optional.empty();
    long entries = 0;
    for (Segment segment : segments) {
      try (var reader = new RecordReader(segment, segment.equals(segments.getLast()), crc)) {
        for (var record = reader.next(); record.isPresent(); record = reader.next()) {
          records.record(segment, entries, record.get());
          entries += record.get().type() == LogRecord.ENTRY ? 1 : 0;
        }
        crc = reader.crc();
      }
    }
  }

  private static LogEntry entry(Segment segment, LogRecord record) throws LogException {
    try {
      return LogEntry.decode(record.data());
    } catch (InvalidProtocolBufferException e) {
      throw new LogException(segment.file(), "invalid entry: " + e.getMessage());
    }
  }

  private static Fields fields(Segment segment, LogRecord record) throws LogException {
    try {
      return Fields.parse(record.data());
    } catch (InvalidProtocolBufferException e) {
      throw new LogException(segment.file(), "invalid record: " + e.getMessage());
    }
  }
}
