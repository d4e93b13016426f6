package dev.keelson.storage.wal;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.HardState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Reads the records of one segment, one after another. */
final class RecordReader {
  static final int SECTOR_BYTES = 512;

  private static final int COMPARED_BYTES = 1 << 16;

  private final SegmentWindow window;
  private final RecordCodec codec;
  private final long size;
  private long offset;

  RecordReader(SegmentWindow window, RecordCodec codec, long offset) throws IOException {
    this.window = window;
    this.codec = codec;
    this.size = window.size();
    this.offset = offset;
  }

  long offset() {
    return offset;
  }

  long size() {
    return size;
  }

  /** The record at this position, if it is intact and belongs here. */
  Optional<RecordHeader> peek() throws IOException {
    Optional<RecordHeader> header = headerAt(offset);
    if (header.isEmpty() || offset + header.get().recordBytes() > size) {
      return Optional.empty();
    }
    return codec.matchesPayload(header.get(), payloadOf(header.get())) ? header : Optional.empty();
  }

  /** A record's header at any offset, whether or not its payload is intact. */
  Optional<RecordHeader> headerAt(long at) throws IOException {
    if (at + RecordHeader.BYTES > size) {
      return Optional.empty();
    }
    return codec.decode(window.at(at, RecordHeader.BYTES), at);
  }

  void seek(long at) {
    offset = at;
  }

  /** Moves past this record. */
  void skip(RecordHeader header) {
    offset += header.recordBytes();
  }

  /** Reads the entry at this position. */
  Entry entry(RecordHeader header) throws IOException {
    var payload = new byte[header.payloadLength()];
    ByteBuffer source = payloadOf(header);
    source.get(source.position(), payload);
    return new Entry(
        header.term(), header.index(), EntryType.of(header.entryType()), Bytes.wrap(payload));
  }

  /** Reads the hard state at this position. */
  HardState hardState(RecordHeader header) throws IOException {
    ByteBuffer source = payloadOf(header);
    return new HardState(header.term(), source.getLong(source.position()), header.index());
  }

  /** Whether all bytes from here to the end are zero. A start asks that of most of a segment. */
  boolean isZeroFrom(long from) throws IOException {
    return isZero(from, size);
  }

  /**
   * Whether an interrupted write explains the invalid record at this position. Records are written
   * over zeros, so the end of a torn one, or its part of one sector, is still zero.
   */
  boolean isPartlyUnwritten() throws IOException {
    var header = headerAt(offset);
    long from = header.isEmpty() ? offset : offset + RecordHeader.BYTES;
    long end = offset + header.map(RecordHeader::recordBytes).orElse((long) RecordHeader.BYTES);
    if (end <= size && header.filter(this::holdsNoVote).isPresent()) {
      return false; // unwritten, its payload would be valid
    }
    if (isZeroFrom(end - 1)) {
      return true;
    }
    // An entry may end with zeros of its own, but the same write continues with another header.
    if (header.isPresent() && header.get().type() == RecordType.ENTRY && end % SECTOR_BYTES != 0) {
      end = Math.min(size, end + RecordHeader.ALIGNMENT);
    }
    while (from < end) {
      long to = Math.min(end, (from / SECTOR_BYTES + 1) * SECTOR_BYTES);
      if (isZero(from, to) && (header.isEmpty() || from % SECTOR_BYTES == 0)) {
        return true;
      }
      from = to;
    }
    return false;
  }

  private boolean holdsNoVote(RecordHeader header) {
    return header.payloadLength() == Long.BYTES
        && codec.matchesPayload(header, ByteBuffer.allocate(Long.BYTES));
  }

  private boolean isZero(long from, long to) throws IOException {
    var zeros = ByteBuffer.allocate(Math.clamp(to - from, 0, COMPARED_BYTES));
    long at = from;
    while (at < to) {
      int count = (int) Math.min(to - at, COMPARED_BYTES);
      ByteBuffer bytes = window.at(at, count);
      if (!bytes.slice(bytes.position(), count).equals(zeros.limit(count))) {
        return false;
      }
      at += count;
    }
    return true;
  }

  private ByteBuffer payloadOf(RecordHeader header) throws IOException {
    int padded = (int) (header.recordBytes() - RecordHeader.BYTES);
    return window.at(offset + RecordHeader.BYTES, padded);
  }
}
