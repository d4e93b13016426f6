package dev.keelson.storage.wal;

import dev.keelson.machine.disk.Disk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.HardState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Reads a log like {@link WalRecovery}, in the simplest way and without repairing anything: returns
 * its content, or refuses it. Can be given a classic bug.
 */
final class MistakenReader {
  private final Disk disk;
  private final Path directory;
  private final WalIdentity identity;
  private final Mistake mistake;
  private List<SegmentHeader> segments = List.of();
  private LogState state = LogState.EMPTY;
  private final List<Entry> pending = new ArrayList<>();

  /** The bugs, by their numbers in docs/internals/testing.md. */
  enum Mistake {
    NONE,
    /** 34: records of an earlier segment that are still in the file count. */
    TAKES_RECORDS_OF_OTHER_SEGMENTS,
    /** 35: no checksum covers the length of a record. */
    DOES_NOT_CHECK_LENGTHS,
    /** 36: everything after an invalid record counts as the torn end of the log. */
    CUTS_WHEREVER_IT_STUMBLES
  }

  /** A record, and the offset of the next one. */
  private record Found(RecordHeader header, Bytes payload, long end) {}

  private MistakenReader(Disk disk, Path directory, WalIdentity identity, Mistake mistake) {
    this.disk = disk;
    this.directory = directory;
    this.identity = identity;
    this.mistake = mistake;
  }

  /**
   * The content of the log.
   *
   * @throws WalException if it refuses the log
   */
  static LogState read(Disk disk, Path directory, WalIdentity identity, Mistake mistake)
      throws IOException {
    return new MistakenReader(disk, directory, identity, mistake).read();
  }

  private LogState read() throws IOException {
    segments = SegmentList.read(disk, directory, identity).live();
    var first = segments.getFirst();
    state = new LogState(first.last(), List.of(), first.hardState());
    for (int i = 0; i < segments.size(); i++) {
      if (!readSegment(i)) {
        return state;
      }
    }
    throw refused(segments.getLast(), "sealed, and nothing follows");
  }

  /** Reads a segment; returns whether the log continues in the next one. */
  private boolean readSegment(int number) throws IOException {
    var header = segments.get(number);
    byte[] bytes = contents(header);
    int chain = header.chain();
    long at = SegmentHeader.BYTES;
    long complete = at;
    while (true) {
      var found = recordAt(bytes, header, at, chain);
      if (found.isEmpty()) {
        break;
      }
      var record = found.get().header();
      if (record.type() == RecordType.SEAL) {
        return continues(number, record, at, chain);
      }
      take(header, found.get());
      chain = record.checksum();
      at = found.get().end();
      complete = pending.isEmpty() ? at : complete;
    }
    pending.clear();
    if (mistake != Mistake.CUTS_WHEREVER_IT_STUMBLES) {
      judge(number, bytes, at, complete);
    }
    return false;
  }

  private void take(SegmentHeader segment, Found found) throws IOException {
    var record = found.header();
    switch (record.type()) {
      case ENTRY ->
          pending.add(
              new Entry(
                  record.term(),
                  record.index(),
                  EntryType.of(record.entryType()),
                  found.payload()));
      case HARD_STATE -> {
        var next =
            new HardState(
                record.term(),
                ByteBuffer.wrap(found.payload().toArray()).getLong(),
                record.index());
        if (!pending.isEmpty() && pending.getFirst().index() > state.lastIndex() + 1) {
          throw refused(segment, "a gap before entry " + pending.getFirst().index());
        }
        state = state.append(pending, next);
        pending.clear();
      }
      case DURABLE_MARK, SEAL -> {}
    }
  }

  private boolean continues(int number, RecordHeader seal, long end, int chain)
      throws WalException {
    if (number == segments.size() - 1) {
      throw refused(segments.get(number), "the segment after it is missing");
    }
    var next = segments.get(number + 1);
    if (seal.index() != next.sequence()
        || next.previousEnd() != end
        || next.previousChain() != chain) {
      throw refused(next, "does not follow");
    }
    return true;
  }

  /** A torn end is one that nothing proves to have been durable. */
  private void judge(int number, byte[] bytes, long end, long complete) throws IOException {
    if (number < segments.size() - 1) {
      throw refused(segments.get(number), "no record at " + end + ", but a segment follows");
    }
    var synced = SyncedEnd.read(disk, directory, identity).orElseThrow();
    if (synced.offsetIn(segments.get(number).sequence()) > complete) {
      throw refused(segments.get(number), "more was synced");
    }
    if (headerAt(bytes, segments.get(number), end).isEmpty() && isWrittenInFull(bytes, (int) end)) {
      throw refused(segments.get(number), "the invalid header at " + end + " is not torn");
    }
    for (long at = end; at + RecordHeader.BYTES <= bytes.length; at += RecordHeader.ALIGNMENT) {
      var later = headerAt(bytes, segments.get(number), at);
      if (later.isPresent() && later.get().durableEnd() > complete) {
        throw refused(segments.get(number), "the record at " + at + " proves that more was there");
      }
    }
  }

  /** Whether neither the end of this header nor its part of any sector is still zero. */
  private static boolean isWrittenInFull(byte[] bytes, int at) {
    int end = at + RecordHeader.BYTES;
    int sector = (at / RecordReader.SECTOR_BYTES + 1) * RecordReader.SECTOR_BYTES;
    return hasData(bytes, end - 1, bytes.length)
        && hasData(bytes, at, Math.min(sector, end))
        && (sector >= end || hasData(bytes, sector, end));
  }

  private static boolean hasData(byte[] bytes, int from, int to) {
    return IntStream.range(from, to).anyMatch(i -> bytes[i] != 0);
  }

  private Optional<Found> recordAt(byte[] bytes, SegmentHeader segment, long at, int chain)
      throws IOException {
    var header = headerAt(bytes, segment, at);
    if (header.isEmpty()) {
      return Optional.empty();
    }
    boolean follows =
        header.get().previous() == chain || mistake == Mistake.TAKES_RECORDS_OF_OTHER_SEGMENTS;
    int length = ByteBuffer.wrap(bytes).getInt((int) at + 4);
    long end = at + RecordHeader.recordBytes(length);
    if (!follows || length < 0 || end > bytes.length || !isIntact(bytes, header.get(), at)) {
      return Optional.empty();
    }
    byte[] payload = new byte[length];
    System.arraycopy(bytes, (int) at + RecordHeader.BYTES, payload, 0, length);
    return Optional.of(new Found(header.get(), Bytes.wrap(payload), end));
  }

  /** Verifies the checksums with the length in the header. */
  private boolean isIntact(byte[] bytes, RecordHeader header, long at) {
    int from = (int) at + RecordHeader.BYTES;
    return from + header.recordBytes() - RecordHeader.BYTES <= bytes.length
        && new RecordCodec(identity, 0)
            .matchesPayload(header, ByteBuffer.wrap(bytes).position(from));
  }

  private Optional<RecordHeader> headerAt(byte[] bytes, SegmentHeader segment, long at) {
    if (at + RecordHeader.BYTES > bytes.length) {
      return Optional.empty();
    }
    return switch (mistake) {
      case NONE, CUTS_WHEREVER_IT_STUMBLES -> decode(bytes, segment.sequence(), at);
      case TAKES_RECORDS_OF_OTHER_SEGMENTS -> ofAnySegment(bytes, segment.sequence(), at);
      case DOES_NOT_CHECK_LENGTHS -> ofAnyLength(bytes, segment.sequence(), at);
    };
  }

  private Optional<RecordHeader> decode(byte[] bytes, long sequence, long at) {
    var there = ByteBuffer.wrap(bytes).position((int) at);
    return new RecordCodec(identity, sequence).decode(there, at);
  }

  /** Verifies a header as if its checksum did not cover the segment. */
  private Optional<RecordHeader> ofAnySegment(byte[] bytes, long newest, long at) {
    for (long sequence = newest; sequence > 0; sequence--) {
      var header = decode(bytes, sequence, at);
      if (header.isPresent()) {
        return header;
      }
    }
    return Optional.empty();
  }

  /** Verifies a header as if its checksum did not cover the length: one bit of it may be wrong. */
  private Optional<RecordHeader> ofAnyLength(byte[] bytes, long sequence, long at) {
    var asWritten = decode(bytes, sequence, at);
    var copy = Arrays.copyOfRange(bytes, (int) at, (int) at + RecordHeader.BYTES);
    for (int bit = 0; asWritten.isEmpty() && bit < Integer.SIZE; bit++) {
      var length = ByteBuffer.wrap(copy);
      length.putInt(4, length.getInt(4) ^ (1 << bit));
      asWritten = new RecordCodec(identity, sequence).decode(length, at);
      length.putInt(4, length.getInt(4) ^ (1 << bit));
    }
    return asWritten;
  }

  private byte[] contents(SegmentHeader header) throws IOException {
    try (var file = disk.open(pathOf(header), Disk.Mode.READ)) {
      var bytes = ByteBuffer.allocate((int) file.size());
      file.read(bytes, 0);
      return bytes.array();
    }
  }

  private Path pathOf(SegmentHeader header) {
    return directory.resolve(header.name().fileName());
  }

  private WalException refused(SegmentHeader segment, String found) {
    return new WalException.Corrupt(pathOf(segment), 0, found);
  }
}
