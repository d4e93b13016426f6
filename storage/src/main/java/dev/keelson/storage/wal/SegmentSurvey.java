package dev.keelson.storage.wal;

import dev.keelson.raft.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the part of a corrupt segment that can be replayed: the unbroken chain of record headers
 * that leads to the synced end. Does not read the payloads of entries.
 *
 * <p>A single flipped bit in a header or a hard state does not break the chain. CRC32C has a
 * Hamming distance of at least 6 at these lengths, so the checksum identifies the bit.
 *
 * <p>After a break, records are searched at every offset, including those inside values, which may
 * imitate records. Therefore only a chain that arrives exactly at a synced end known from another
 * file counts, and nothing else that was found in the search proves a sync.
 */
final class SegmentSurvey {
  private static final long HARD_STATE_BYTES = RecordHeader.recordBytes(Long.BYTES);

  private final Path path;
  private final SegmentWindow window;
  private final Set<Long> correctedBits;
  private final RecordReader reader;
  private final long syncedEnd;

  /**
   * The records to replay.
   *
   * @param chain the checksum of the record before the offset
   * @param provenEnd everything before this offset was synced
   * @param lost the position before the offset, if earlier records are unreadable
   */
  record Replayable(
      long offset, int chain, long provenEnd, boolean isSealed, Optional<LogPosition> lost) {}

  /** Consecutive records, each of which has the checksum of its predecessor. */
  private static final class Chain {
    private long end;
    private long lastOffset;
    private long provenEnd;
    private boolean meetsSyncedEnd;
    private boolean isSealed;
    private long firstEntryOffset;
    private @Nullable RecordHeader firstEntry;
    private @Nullable LogPosition lastEntry;
  }

  /**
   * Prepares the survey of one segment.
   *
   * @param correctedBits the window's corrections
   * @param syncedEnd according to {@link SyncedEnd} or to the next segment's header; 0 if unknown
   */
  SegmentSurvey(
      Path path,
      SegmentWindow window,
      Set<Long> correctedBits,
      RecordReader reader,
      long syncedEnd) {
    this.path = path;
    this.window = window.correcting(correctedBits);
    this.correctedBits = correctedBits;
    this.reader = reader;
    this.syncedEnd = syncedEnd;
  }

  /** Empty if the records do not show the state at the synced end. */
  Optional<Replayable> run(Optional<SegmentHeader> header) throws IOException {
    if (header.isEmpty()) {
      return search(SegmentHeader.BYTES, Optional.empty());
    }
    int checksum = header.get().chain();
    Chain first = follow(SegmentHeader.BYTES, checksum);
    if (first.end >= syncedEnd || first.isSealed) {
      return Optional.of(accept(first, SegmentHeader.BYTES, checksum, Optional.empty()));
    }
    reader.seek(first.end);
    if (reader.peek().isPresent()) {
      throw new WalException.Corrupt(path, first.end, "the record belongs to another timeline");
    }
    return search(
        first.end, Optional.ofNullable(first.lastEntry).or(() -> header.map(SegmentHeader::last)));
  }

  private Optional<Replayable> search(long from, Optional<LogPosition> before) throws IOException {
    long limit = Math.min(syncedEnd, reader.size());
    for (long at = from; at < limit; at += RecordHeader.ALIGNMENT) {
      Optional<RecordHeader> record = reader.headerAt(at);
      if (record.isPresent()) {
        Chain chain = follow(at, record.get().previous());
        if (chain.meetsSyncedEnd) {
          return fromFirstEntry(chain, before);
        }
        at = chain.lastOffset;
      }
    }
    return Optional.empty();
  }

  /** The unreadable records may have added or replaced entries, so only an entry shows the end. */
  private Optional<Replayable> fromFirstEntry(Chain chain, Optional<LogPosition> before) {
    RecordHeader entry = chain.firstEntry;
    if (entry == null || chain.firstEntryOffset >= chain.provenEnd) {
      return Optional.empty();
    }
    // Entries between two of one term have that term. Otherwise the predecessor's term is unknown,
    // and the replay makes this entry the base, as it does for any that replaces the base.
    boolean isSameTerm =
        before
            .filter(known -> known.term() == entry.term() && known.index() < entry.index())
            .isPresent();
    var lost = new LogPosition(entry.term(), entry.index() - (isSameTerm ? 1 : 0));
    return Optional.of(accept(chain, chain.firstEntryOffset, entry.previous(), Optional.of(lost)));
  }

  private Replayable accept(Chain chain, long offset, int checksum, Optional<LogPosition> lost) {
    // An unsynced record that lacks one bit may be a torn write, which must stay one.
    correctedBits.removeIf(bit -> bit / Byte.SIZE >= chain.provenEnd);
    window.forget();
    return new Replayable(offset, checksum, chain.provenEnd, chain.isSealed, lost);
  }

  private Chain follow(long from, int previous) throws IOException {
    var chain = new Chain();
    chain.end = from;
    chain.lastOffset = from;
    chain.provenEnd = syncedEnd;
    RecordHeader record = corrected(from, previous);
    while (record != null && record.type() != RecordType.SEAL) {
      if (record.type() == RecordType.ENTRY) {
        if (chain.firstEntry == null) {
          chain.firstEntry = record;
          chain.firstEntryOffset = chain.end;
        }
        chain.lastEntry = record.position();
      }
      chain.provenEnd = Math.max(chain.provenEnd, record.durableEnd());
      chain.lastOffset = chain.end;
      chain.end += record.recordBytes();
      chain.meetsSyncedEnd |= chain.end == syncedEnd;
      record = corrected(chain.end, record.checksum());
    }
    chain.isSealed = record != null;
    return chain;
  }

  /** The record at this offset, if necessary with one bit corrected. */
  private @Nullable RecordHeader corrected(long at, int previous) throws IOException {
    RecordHeader record = readable(at, previous);
    long end = Math.min(at + HARD_STATE_BYTES, reader.size());
    for (long bit = at * Byte.SIZE; record == null && bit < end * Byte.SIZE; bit++) {
      window.flip(bit);
      record = readable(at, previous);
      if (record == null) {
        window.flip(bit);
      }
    }
    return record;
  }

  private @Nullable RecordHeader readable(long at, int previous) throws IOException {
    RecordHeader record = reader.headerAt(at).orElse(null);
    if (record == null
        || record.previous() != previous
        || at + record.recordBytes() > reader.size()) {
      return null;
    }
    reader.seek(at);
    return record.type() == RecordType.ENTRY || reader.peek().isPresent() ? record : null;
  }
}
