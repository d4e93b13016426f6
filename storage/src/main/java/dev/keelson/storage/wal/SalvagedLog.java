package dev.keelson.storage.wal;

import dev.keelson.machine.disk.Disk;
import dev.keelson.raft.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The readable entries of a WAL that may have gaps. Each record has a checksum that covers its
 * position, so reading can resume after corruption. Changes nothing. Confined to one thread.
 */
public final class SalvagedLog {
  private static final int RUN_BYTES = 1 << 20;

  /** The size of a hard state. Every command is larger, because it has a request ID. */
  private static final long HARMLESS_BYTES = RecordHeader.recordBytes(Long.BYTES);

  private final Disk disk;
  private final Path directory;
  private final WalIdentity identity;
  private final TreeMap<Long, Run> runs = new TreeMap<>();
  private final List<String> problems = new ArrayList<>();
  private final Map<SegmentName, Set<Long>> correctedBits = new HashMap<>();
  private long lastIndex;
  private long commit;

  /** Whether an unreadable record may have replaced entries that were not committed. */
  private boolean isAfterGap;

  /** Whether entries after {@link #lastIndex} may have existed. */
  private boolean lacksEnd = true;

  private boolean endsEarly;

  /** Consecutive entries of one term, without a gap between their records. */
  private record Run(SegmentName segment, long offset, long term, long first, long last) {
    Run upTo(long index) {
      return new Run(segment, offset, term, first, index);
    }
  }

  /**
   * Reads the WAL, which may be missing.
   *
   * @throws WalException if it belongs to another member, or has a newer format
   */
  public SalvagedLog(Disk disk, Path directory, WalIdentity identity) throws IOException {
    this.disk = disk;
    this.directory = directory;
    this.identity = identity;
    var segments =
        disk.list(directory).stream().flatMap(name -> SegmentName.parse(name).stream()).toList();
    var synced = readSynced();
    for (int i = 0; i < segments.size(); i++) {
      var segment = segments.get(i);
      if (i > 0 && segments.get(i - 1).sequence() + 1 != segment.sequence()) {
        gap("the WAL segment before " + pathOf(segment) + " is missing");
      }
      try (var window = open(segment)) {
        readHeader(segment, window);
        readRecords(segment, window, synced, i == segments.size() - 1);
      } catch (WalException e) {
        throw e;
      } catch (IOException e) {
        gap("failed to read %s: %s".formatted(pathOf(segment), e));
      }
    }
    if (segments.isEmpty()) {
      problems.add("there is no WAL in " + directory);
    }
  }

  private SyncedEnd.Position readSynced() {
    try {
      return SyncedEnd.read(disk, directory, identity).orElse(SyncedEnd.Position.UNKNOWN);
    } catch (IOException e) {
      return SyncedEnd.Position.UNKNOWN;
    }
  }

  private void readHeader(SegmentName segment, SegmentWindow window) throws IOException {
    ByteBuffer bytes = window.at(0, SegmentHeader.BYTES);
    switch (SegmentHeader.decode(bytes)) {
      case SegmentHeader.Reading.OtherVersion(int version) ->
          throw new WalException.UnknownVersion(pathOf(segment), version, SegmentHeader.VERSION);
      case SegmentHeader.Reading.Invalid(String reason) ->
          problems.add(pathOf(segment) + " is corrupt: " + reason);
      case SegmentHeader.Reading.Valid(var header) -> {
        if (!header.identity().equals(identity)) {
          throw new WalException.Foreign(pathOf(segment), identity, header.identity());
        }
        resume(header.last().term());
        truncateAfter(header.start() ? 0 : header.last().index());
        lastIndex = header.last().index();
        commit = Math.max(commit, header.hardState().commit());
        lacksEnd = false;
      }
    }
  }

  private void readRecords(
      SegmentName segment, SegmentWindow window, SyncedEnd.Position synced, boolean isLast)
      throws IOException {
    var codec = new RecordCodec(identity, segment.sequence());
    var reader = new RecordReader(window, codec, SegmentHeader.BYTES);
    boolean continuesRun = false;
    while (true) {
      var record = reader.peek();
      if (record.isPresent() && record.get().type() == RecordType.SEAL) {
        if (isLast) {
          endEarly(true);
        }
        return;
      }
      if (record.isPresent()) {
        continuesRun = take(segment, reader, record.get(), continuesRun);
        continue;
      }
      boolean isEnd = reader.isZeroFrom(reader.offset());
      if (!isEnd && correct(window, reader)) {
        continue;
      }
      long next = isEnd ? -1 : nextRecord(reader);
      if (next < 0) {
        readEnd(segment, reader, synced, isLast);
        return;
      }
      skipCorrupt(segment, reader, next);
      reader.seek(next);
      continuesRun = false;
    }
  }

  /** Returns whether the next entry may extend the last run. */
  private boolean take(
      SegmentName segment, RecordReader reader, RecordHeader record, boolean inRun) {
    long offset = reader.offset();
    reader.skip(record);
    if (record.type() == RecordType.HARD_STATE) {
      resume(record.term());
      commit = Math.max(commit, record.index());
    }
    if (record.type() != RecordType.ENTRY) {
      return inRun;
    }
    long index = record.index();
    var run = inRun && index == lastIndex + 1 ? runs.lastEntry().getValue() : null;
    found(record);
    run =
        run != null && run.term == record.term() && offset - run.offset < RUN_BYTES
            ? run.upTo(index)
            : new Run(segment, offset, record.term(), index, index);
    runs.put(run.first, run);
    return true;
  }

  /** An entry has this position, whether or not its payload is readable. */
  private void found(RecordHeader entry) {
    resume(entry.term());
    truncateAfter(entry.index() - 1);
    lastIndex = entry.index();
    lacksEnd = false;
  }

  /** Corrects one flipped bit in a header or a hard state, as {@link SegmentSurvey} does. */
  private static boolean correct(SegmentWindow window, RecordReader reader) throws IOException {
    long end = Math.min(reader.offset() + HARMLESS_BYTES, reader.size());
    for (long bit = reader.offset() * Byte.SIZE; bit < end * Byte.SIZE; bit++) {
      window.flip(bit);
      if (reader.peek().isPresent()) {
        return true;
      }
      window.flip(bit);
    }
    return false;
  }

  /**
   * The offset of the next record after the invalid one; -1 if there is none. A value may imitate
   * records, so a search accepts only a chain that leads to the end of the segment.
   */
  private static long nextRecord(RecordReader reader) throws IOException {
    var header = reader.headerAt(reader.offset());
    long at = reader.offset() + header.map(RecordHeader::recordBytes).orElse(0L);
    if (header.isPresent() && reader.headerAt(at).isPresent()) {
      return at;
    }
    while (at < reader.size()) {
      long end = at;
      for (var record = reader.headerAt(at); record.isPresent(); ) {
        int checksum = record.get().checksum();
        end += record.get().recordBytes();
        record = reader.headerAt(end).filter(next -> next.previous() == checksum);
      }
      if (end > at && reader.isZeroFrom(end)) {
        return at;
      }
      at = Math.max(end, at + RecordHeader.ALIGNMENT);
    }
    return -1;
  }

  private void skipCorrupt(SegmentName segment, RecordReader reader, long next) throws IOException {
    String problem = "%s is corrupt at offset %d".formatted(pathOf(segment), reader.offset());
    var header = reader.headerAt(reader.offset());
    header.filter(one -> one.type() == RecordType.ENTRY).ifPresent(this::found);
    long unknown = next - reader.offset() - header.map(RecordHeader::recordBytes).orElse(0L);
    if (unknown > HARMLESS_BYTES) {
      gap(problem);
    } else {
      // It may have been an empty entry, which replaced others.
      isAfterGap = true;
      problems.add(problem);
    }
  }

  /** A segment without a seal ends here. */
  private void readEnd(
      SegmentName segment, RecordReader reader, SyncedEnd.Position synced, boolean isLast)
      throws IOException {
    long end = reader.offset();
    if (!isLast) {
      // The header of the next segment shows whether entries are missing.
      isAfterGap = true;
      lacksEnd = true;
      return;
    }
    long missing =
        synced.sequence() > segment.sequence()
            ? Long.MAX_VALUE
            : synced.offsetIn(segment.sequence()) - end;
    if (!reader.isZeroFrom(end) && !reader.isPartlyUnwritten()) {
      problems.add("%s is corrupt at offset %d".formatted(pathOf(segment), end));
      lacksEnd |= missing > HARMLESS_BYTES || !reader.isZeroFrom(end + HARMLESS_BYTES);
    } else if (missing > 0) {
      endEarly(missing > HARMLESS_BYTES);
    }
  }

  private void endEarly(boolean lacksEntries) {
    endsEarly = true;
    lacksEnd |= lacksEntries;
  }

  private void gap(String problem) {
    problems.add(problem);
    isAfterGap = true;
    lacksEnd = true;
  }

  /** Only a later term can replace an entry, so the term after a gap confirms its own entries. */
  private void resume(long term) {
    if (isAfterGap) {
      for (var run : List.copyOf(runs.values())) {
        if (run.term != term && run.last > commit) {
          shorten(run, commit);
        }
      }
    }
    isAfterGap = false;
  }

  private void truncateAfter(long index) {
    while (!runs.isEmpty() && runs.lastEntry().getValue().last > index) {
      shorten(runs.lastEntry().getValue(), index);
    }
  }

  private void shorten(Run run, long last) {
    if (run.first > last) {
      runs.remove(run.first);
    } else {
      runs.put(run.first, run.upTo(last));
    }
  }

  /** The next readable entries, which are consecutive and start at or after this index. */
  public List<Entry> read(long from) throws IOException {
    var entries = new ArrayList<Entry>();
    var run = runFrom(from).orElse(null);
    if (run == null) {
      return entries;
    }
    try (var window = open(run.segment)) {
      var codec = new RecordCodec(identity, run.segment.sequence());
      var reader = new RecordReader(window, codec, run.offset);
      for (long index = run.first; index <= run.last; ) {
        long offset = reader.offset();
        var record =
            reader
                .peek()
                .orElseThrow(
                    () -> new WalException.Corrupt(pathOf(run.segment), offset, "it has changed"));
        if (record.type() == RecordType.ENTRY && index++ >= from) {
          entries.add(reader.entry(record));
        }
        reader.skip(record);
      }
    }
    return entries;
  }

  private Optional<Run> runFrom(long index) {
    var before = runs.floorEntry(index);
    var run = before != null && before.getValue().last >= index ? before : runs.higherEntry(index);
    return Optional.ofNullable(run).map(found -> found.getValue());
  }

  /** Whether all entries after this index are readable, up to {@link #lastIndex}. */
  public boolean continues(long index) {
    long next = index + 1;
    for (var run : runs.values()) {
      next = run.first <= next ? Math.max(next, run.last + 1) : next;
    }
    return next == lastIndex + 1;
  }

  /** The highest index that is known to exist, readable or not. */
  public long lastIndex() {
    return lastIndex;
  }

  /** The highest index that is known to be committed. */
  public long commit() {
    return commit;
  }

  /** Whether entries after {@link #lastIndex} may be lost. */
  public boolean lacksEnd() {
    return lacksEnd;
  }

  /** Whether it stops, without corruption, before its synced end, as a copy under writes does. */
  public boolean endsEarly() {
    return endsEarly;
  }

  /** The corrupt and missing parts. */
  public List<String> problems() {
    return List.copyOf(problems);
  }

  private SegmentWindow open(SegmentName segment) throws IOException {
    return new SegmentWindow(disk.open(pathOf(segment), Disk.Mode.READ))
        .correcting(correctedBits.computeIfAbsent(segment, unused -> new HashSet<>()));
  }

  private Path pathOf(SegmentName segment) {
    return directory.resolve(segment.fileName());
  }
}
