package dev.keelson.storage.wal;

import dev.keelson.machine.disk.Disk;
import dev.keelson.raft.Entry;
import dev.keelson.raft.HardState;
import dev.keelson.raft.Invariant;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.wal.SegmentOutput.WriteBuffers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Writes the log's files. After any failure it refuses all further work: what reached the disk is
 * unknown, and a second sync would report success for data that the kernel has already dropped
 * (DK-stop). Confined to one thread.
 */
final class LogWriter implements AutoCloseable {
  /** Offsets in a segment must fit in 32 bits. */
  private static final long MAX_APPEND_BYTES = 1L << 31;

  private final Disk disk;
  private final Path directory;
  private final WalIdentity identity;
  private final WalConfig config;
  private final SegmentIndex index;
  private final SegmentFactory factory;
  private final SyncedEnd syncedEnd;
  private SegmentSource source;

  private SegmentOutput output;
  private RecordWriter records;
  private long sequence;
  private LogPosition last;
  private HardState hardState;

  /** The end of the durable part of the present segment. */
  private long durableEnd;

  private boolean unsynced;
  private boolean nextSegmentRequested;
  private boolean broken;

  /**
   * The segment to continue.
   *
   * @param chain checksum of its last record
   * @param last the log's last entry
   */
  record Tail(
      long sequence,
      SegmentOutput output,
      int chain,
      long durableEnd,
      LogPosition last,
      HardState hardState) {}

  LogWriter(Disk disk, Path directory, WalSetup setup, SegmentIndex index, Tail tail)
      throws IOException {
    this.disk = disk;
    this.directory = directory;
    this.identity = setup.identity();
    this.config = setup.config();
    this.index = index;
    this.factory = new SegmentFactory(disk, directory, config, setup.buffers());
    this.source = new SegmentsOnDemand(disk, directory);
    this.sequence = tail.sequence();
    this.output = tail.output();
    this.records = new RecordWriter(identity, sequence, output, tail.chain());
    this.durableEnd = tail.durableEnd();
    this.syncedEnd =
        SyncedEnd.open(disk, directory, identity, new SyncedEnd.Position(sequence, durableEnd));
    this.last = tail.last();
    this.hardState = tail.hardState();
  }

  /** What does not change while the log is open. */
  record WalSetup(WalIdentity identity, WalConfig config, WriteBuffers buffers) {}

  /** Sets the source of new segments. */
  void takeSegmentsFrom(SegmentSource newSource) {
    source = newSource;
  }

  /** Creates an audit. Thread-safe. */
  WalAudit audit() {
    return new WalAudit(disk, directory, identity, index, syncedEnd.recorded());
  }

  HardState hardState() {
    return hardState;
  }

  /** The size of the present segment, including buffered bytes. */
  long end() {
    return output.end();
  }

  /** Buffers an append; its entries replace those from the first one's index on. */
  void write(List<Entry> entries, HardState newHardState) throws IOException {
    begin();
    check(entries, newHardState);
    rollUnlessFits(entries);
    for (Entry entry : entries) {
      index.entryAt(entry.index(), sequence, output.end());
      records.entry(entry, durableEnd);
      last = entry.position();
    }
    hardState = newHardState;
    records.hardState(hardState, durableEnd);
    unsynced = true;
    if (!nextSegmentRequested && output.end() > config.segmentBytes() / 2) {
      nextSegmentRequested = !output.hasLargeSyncs();
      if (nextSegmentRequested) {
        source.expectDemand();
      } else {
        source.expectDeletions();
      }
    }
    done();
  }

  /** Writes the buffer to the file: from then on the entries can be read. */
  void flush() throws IOException {
    begin();
    output.flush();
    done();
  }

  /** Makes everything written durable with one fdatasync, or none if there is nothing new. */
  void sync() throws IOException {
    if (unsynced) {
      begin();
      syncOutput();
      done();
    }
  }

  /** Makes the record of the synced end durable. Another thread may call this until the close. */
  void syncEndRecord() throws IOException {
    syncedEnd.sync();
  }

  /**
   * Creates an empty log that begins after this position, atomically and durably; then deletes the
   * old segments.
   */
  void reset(LogPosition base, HardState newHardState) throws IOException {
    begin();
    checkHardState(newHardState, base.index());
    List<SegmentName> old = index.segments();
    output.close();
    var header = new SegmentHeader(identity, sequence + 1, base, newHardState, true, 0, 0);
    SegmentOutput fresh = factory.create(source, header);
    index.clear();
    last = base;
    hardState = newHardState;
    continueIn(header, fresh);
    for (SegmentName segment : old) {
      delete(segment);
    }
    disk.syncDirectory(directory);
    done();
  }

  /** Deletes segments that hold no entry past this index. */
  void release(long upToIndex) throws IOException {
    // The entries that replace deleted ones may still be in the page cache alone.
    sync();
    begin();
    List<SegmentName> segments = index.segments();
    // After entries were replaced, the first indexes of the segments need not ascend.
    int kept = segments.size() - 1;
    while (kept > 0 && segments.get(kept).firstIndex() - 1 > upToIndex) {
      kept--;
    }
    for (SegmentName segment : segments.subList(0, kept)) {
      delete(segment);
      // One by one: a crash may undo some deletions, but leaves no gap.
      disk.syncDirectory(directory);
      index.removeOldest(segment);
    }
    done();
  }

  private void delete(SegmentName segment) throws IOException {
    Path path = directory.resolve(segment.fileName());
    if (disk.exists(path)) {
      source.delete(path);
    }
  }

  /** Continues in a new segment, even if the present one is empty: its header may be corrupt. */
  void roll() throws IOException {
    begin();
    sealAndContinue();
    done();
  }

  private void check(List<Entry> entries, HardState newHardState) {
    long lastIndex = last.index();
    if (!entries.isEmpty()) {
      long first = entries.getFirst().index();
      Invariant.check(
          first <= lastIndex + 1, "append at %d after %d: gap in the log", first, lastIndex);
      // I9: committed entries are never replaced.
      Invariant.check(
          first > hardState.commit(),
          "cannot append at %d: entries up to %d are committed",
          first,
          hardState.commit());
      lastIndex = first - 1;
      for (Entry entry : entries) {
        lastIndex++;
        Invariant.check(
            entry.index() == lastIndex, "got entry %d, expected %d", entry.index(), lastIndex);
        Invariant.check(
            entry.payload().length() <= RecordHeader.MAX_PAYLOAD_BYTES,
            "entry %d has %d bytes, which exceeds the record size limit",
            entry.index(),
            entry.payload().length());
      }
    }
    checkHardState(newHardState, lastIndex);
  }

  private void checkHardState(HardState next, long lastIndex) {
    Invariant.check(
        next.term() >= hardState.term(),
        "term %d is lower than the previous term %d",
        next.term(),
        hardState.term());
    // I2: a member gives one vote in a term.
    Invariant.check(
        next.term() > hardState.term()
            || hardState.votedFor() == 0
            || next.votedFor() == hardState.votedFor(),
        "vote for %d conflicts with the vote for %d in term %d",
        next.votedFor(),
        hardState.votedFor(),
        next.term());
    Invariant.check(
        next.commit() <= lastIndex,
        "commit index %d exceeds the last index %d",
        next.commit(),
        lastIndex);
  }

  /**
   * Begins a new segment if the append does not fit. An append is never split, so that a segment
   * begins with the state after a complete one.
   */
  private void rollUnlessFits(List<Entry> entries) throws IOException {
    // The hard state's record and the seal.
    long bytes = RecordHeader.recordBytes(Long.BYTES) + RecordHeader.recordBytes(0);
    for (Entry entry : entries) {
      bytes += RecordHeader.recordBytes(entry.payload().length());
    }
    Invariant.check(
        bytes <= MAX_APPEND_BYTES, "an append of %d bytes exceeds the size limit", bytes);
    if (output.end() > SegmentHeader.BYTES && output.end() + bytes > config.segmentBytes()) {
      sealAndContinue();
    }
  }

  /**
   * Continues in a new segment. Each step is durable before the next: the records of the present
   * segment, the new file, the seal of the present segment, and only then records in the new one.
   * So the new header proves the records before it, the seal proves the new file, and records there
   * prove the seal.
   */
  private void sealAndContinue() throws IOException {
    syncOutput();
    var header =
        new SegmentHeader(
            identity, sequence + 1, last, hardState, false, output.end(), records.chain());
    SegmentOutput next = factory.create(source, header);
    records.seal(header.sequence(), durableEnd);
    output.sync();
    output.close();
    continueIn(header, next);
  }

  private void continueIn(SegmentHeader header, SegmentOutput next) {
    index.addSegment(header.name());
    output = next;
    sequence = header.sequence();
    records = new RecordWriter(identity, sequence, output, header.chain());
    durableEnd = SegmentHeader.BYTES;
    unsynced = false;
    nextSegmentRequested = false;
  }

  private void syncOutput() throws IOException {
    output.sync();
    durableEnd = output.end();
    syncedEnd.record(new SyncedEnd.Position(sequence, durableEnd));
    unsynced = false;
  }

  /** Marks the log as failed until the work is done, so that any failure leaves it so. */
  private void begin() throws IOException {
    if (broken) {
      throw new IOException(
          "the WAL in " + directory + " accepts no writes after an earlier failure");
    }
    broken = true;
  }

  private void done() {
    broken = false;
  }

  /** Closes the files without writing. */
  void abandon() throws IOException {
    broken = true;
    close();
  }

  /** Syncs what was written, unless the log has failed. */
  @Override
  public void close() throws IOException {
    try (syncedEnd) {
      if (!broken) {
        sync();
        syncedEnd.sync();
      }
    } finally {
      broken = true;
      source.close();
      output.close();
    }
  }
}
