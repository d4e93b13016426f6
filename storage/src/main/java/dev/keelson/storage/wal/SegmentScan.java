package dev.keelson.storage.wal;

import dev.keelson.raft.Entry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Reads one segment from its header to the first invalid record. */
final class SegmentScan {
  private final Path path;
  private final long sequence;
  private final RecordReader reader;
  private final LogReplay replay;

  private int chain;
  private long completeEnd = SegmentHeader.BYTES;
  private long dataEnd = SegmentHeader.BYTES;
  private int dataChain;
  private long provenEnd = SegmentHeader.BYTES;
  private long lastMark = -1;
  private long sealedFor;

  SegmentScan(Path path, SegmentHeader header, SegmentWindow window, LogReplay replay)
      throws IOException {
    this(
        path,
        header.sequence(),
        new RecordReader(
            window, new RecordCodec(header.identity(), header.sequence()), SegmentHeader.BYTES),
        header.chain(),
        replay);
  }

  /** Starts at the reader's offset, after a record with this checksum. */
  SegmentScan(Path path, long sequence, RecordReader reader, int chain, LogReplay replay) {
    this.path = path;
    this.sequence = sequence;
    this.replay = replay;
    this.reader = reader;
    this.chain = chain;
    this.dataChain = chain;
  }

  /** Replays every record up to the seal, or to the first invalid one. */
  void run() throws IOException {
    while (sealedFor == 0) {
      RecordHeader record = reader.peek().orElse(null);
      if (record == null || record.previous() != chain) {
        return;
      }
      take(record);
    }
  }

  /**
   * As {@link #run}, but an entry with a corrupt payload before this offset is dropped together
   * with all earlier entries.
   */
  void runDroppingBefore(long syncedEnd) throws IOException {
    run();
    while (completeEnd < syncedEnd) {
      RecordHeader lost = reader.headerAt(end()).orElse(null);
      if (lost == null || lost.type() != RecordType.ENTRY || lost.previous() != chain) {
        throw corrupt("the segment was synced up to offset " + syncedEnd);
      }
      replay.restartAfter(lost.position());
      chain = lost.checksum();
      reader.skip(lost);
      run();
    }
  }

  /** Whether the next segment began with the state at the end of this scan. */
  boolean isContinuedBy(SegmentHeader next) {
    return end() == next.previousEnd()
        && chain == next.previousChain()
        && replay.last().equals(next.last())
        && replay.hardState().equals(next.hardState());
  }

  private void take(RecordHeader record) throws IOException {
    long offset = reader.offset();
    long next = offset + record.recordBytes();
    if (record.durableEnd() > offset) {
      throw corrupt("a record marks data after its own position as synced");
    }
    Optional<String> problem =
        switch (record.type()) {
          case ENTRY -> takeEntry(record);
          case HARD_STATE -> {
            dataEnd = next;
            yield record.payloadLength() == Long.BYTES
                ? replay.hardState(reader.hardState(record), sequence)
                : Optional.of("invalid hard state record of " + record.payloadLength() + " bytes");
          }
          case DURABLE_MARK -> {
            lastMark = offset;
            yield insideAppend("a sync marker");
          }
          case SEAL -> {
            sealedFor = record.index();
            yield insideAppend("a seal record");
          }
        };
    if (problem.isPresent()) {
      throw corrupt(problem.get());
    }
    provenEnd = Math.max(provenEnd, record.durableEnd());
    if (sealedFor == 0) {
      chain = record.checksum();
      reader.skip(record);
      if (!replay.isInsideAppend()) {
        completeEnd = next;
      }
      if (dataEnd == next) {
        dataChain = chain;
      }
    }
  }

  private Optional<String> takeEntry(RecordHeader record) throws IOException {
    Entry entry;
    try {
      entry = reader.entry(record);
    } catch (IllegalArgumentException e) {
      return Optional.of(
          "an entry has a valid checksum but a type that this version does not support, "
              + e.getMessage());
    }
    return replay.entry(entry, reader.offset());
  }

  private Optional<String> insideAppend(String what) {
    return replay.isInsideAppend() ? Optional.of(what + " within an append") : Optional.empty();
  }

  /** The offset of the seal or of the first invalid record. */
  long end() {
    return reader.offset();
  }

  /** The checksum of the last record before {@link #end}. */
  int chain() {
    return chain;
  }

  /** The sequence of the next segment; 0 if this one has no seal. */
  long sealedFor() {
    return sealedFor;
  }

  /** The end of the last complete append, or of the mark after it. */
  long completeEnd() {
    return completeEnd;
  }

  /** The end of the last complete append. */
  long dataEnd() {
    return dataEnd;
  }

  int dataChain() {
    return dataChain;
  }

  boolean isProven(SyncedEnd.Position synced) {
    return dataEnd <= Math.max(provenEnd, synced.offsetIn(sequence));
  }

  /**
   * Refuses the last segment if it may have lost a synced append.
   *
   * @param synced empty for the WAL of an earlier release, which also writes headers over its marks
   */
  void refuseIfEndIsCorrupt(Optional<SyncedEnd.Position> synced) throws IOException {
    long syncedEnd = synced.orElse(SyncedEnd.Position.UNKNOWN).offsetIn(sequence);
    if (syncedEnd > completeEnd) {
      throw corrupt(
          "the segment was synced up to offset "
              + syncedEnd
              + " (if this is a copy of a running member, it lacks the last writes: create a new"
              + " cluster from it with `keelson snapshot restore DATA_DIR`)");
    }
    boolean wasZero =
        (synced.isPresent() && lastMark < syncedEnd) || reader.headerAt(end()).isPresent();
    if (wasZero && reader.peek().isEmpty() && !reader.isPartlyUnwritten()) {
      throw corrupt("the last record is invalid, and is not a torn write");
    }
  }

  boolean isZeroAfter(long offset) throws IOException {
    return reader.isZeroFrom(offset);
  }

  /**
   * Refuses the segment if a record after the end proves that more than the complete appends was
   * durable. Other records there are remains of a write that never ended: any part of an unsynced
   * write may survive.
   */
  void refuseIfMoreWasDurable() throws IOException {
    for (long at = end(); at + RecordHeader.BYTES <= reader.size(); at += RecordHeader.ALIGNMENT) {
      Optional<RecordHeader> record = reader.headerAt(at);
      if (record.isPresent() && record.get().durableEnd() > completeEnd) {
        throw corrupt(
            "the record at offset "
                + at
                + " shows that the segment was synced up to offset "
                + record.get().durableEnd());
      }
    }
  }

  WalException corrupt(String found) {
    return new WalException.Corrupt(
        path, end(), found + "; the WAL is intact up to entry " + replay.last().index());
  }
}
