package dev.keelson.storage.wal;

import dev.keelson.machine.disk.Disk;
import dev.keelson.raft.HardState;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.wal.LogWriter.WalSetup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the intact suffix of a log that {@link WalRecovery} has refused. Changes nothing.
 *
 * <p>Each append ends with the whole hard state, an entry replaces all from its index on, and a
 * segment's header has both the hard state and the last position. So the state at the end does not
 * depend on anything before a header, or before an entry whose append is complete. Only records
 * that are proven to have been synced are skipped. The rest of the last segment is checked as
 * strictly as at any start.
 */
final class WalSalvage {
  private final Disk disk;
  private final Path directory;
  private final WalIdentity identity;
  private final SegmentIndex index = new SegmentIndex();
  private final SegmentReader entries;
  private final LogView view;
  private final LogReplay replay;

  /**
   * The entries after the last one that may be lost.
   *
   * @param sequence of the last segment
   */
  record Suffix(LogView view, HardState hardState, long sequence) {}

  /** A segment, without its header if that is corrupt. */
  private record Segment(SegmentName name, Path path, Optional<SegmentHeader> header) {}

  WalSalvage(Disk disk, Path directory, WalSetup setup) {
    this.disk = disk;
    this.directory = directory;
    this.identity = setup.identity();
    this.entries = new SegmentReader(disk, directory, identity, index);
    this.view = new LogView(entries, setup.config().tailBytes(), LogPosition.ZERO);
    this.replay = new LogReplay(view, index);
  }

  /**
   * Reads the suffix.
   *
   * @throws WalException if the term, the vote or the last position is uncertain
   */
  Suffix read() throws IOException {
    List<Segment> segments = newestSegments();
    if (segments.getFirst().header().isPresent()) {
      replay.restartAt(segments.getFirst().header().get());
    }
    for (int i = 1; i < segments.size(); i++) {
      readUpTo(segments.get(i - 1), segments.get(i).header().orElseThrow());
    }
    readLast(segments.getLast());
    return new Suffix(view, replay.hardState(), segments.getLast().name().sequence());
  }

  /** The consecutive segments at the end. Only the first can be a start, or lack its header. */
  private List<Segment> newestSegments() throws IOException {
    var segments = new ArrayList<Segment>();
    for (SegmentName name : SegmentList.names(disk, directory).reversed()) {
      Path path = directory.resolve(name.fileName());
      if (!segments.isEmpty()) {
        Segment next = segments.getFirst();
        if (name.sequence() == next.name().sequence()) {
          throw new WalException.SegmentMisplaced(path, "its sequence number is used twice");
        }
        if (name.sequence() + 1 != next.name().sequence()
            || next.header().map(SegmentHeader::start).orElse(true)) {
          break;
        }
      }
      segments.addFirst(new Segment(name, path, correctedHeader(name, path)));
    }
    if (segments.isEmpty()) {
      throw new WalException.SegmentMissing(directory);
    }
    return segments;
  }

  /** The header, if necessary with one bit corrected, as {@link SegmentSurvey} does for records. */
  private Optional<SegmentHeader> correctedHeader(SegmentName name, Path path) throws IOException {
    ByteBuffer read = SegmentList.readHeader(disk, path);
    for (int bit = -1; bit < read.limit() * Byte.SIZE; bit++) {
      var bytes = ByteBuffer.allocate(read.limit()).put(0, read, 0, read.limit());
      if (bit >= 0) {
        bytes.array()[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
      }
      if (!(SegmentHeader.decode(bytes) instanceof SegmentHeader.Reading.Invalid)) {
        return Optional.of(SegmentList.decodeHeader(bytes, path, name, identity));
      }
    }
    return Optional.empty();
  }

  private void readUpTo(Segment segment, SegmentHeader next) throws IOException {
    try (var window = new SegmentWindow(disk.open(segment.path(), Disk.Mode.READ))) {
      var part = survey(segment, window, next.previousEnd());
      if (part.isEmpty()) {
        replay.restartAt(next);
        return;
      }
      SegmentScan scan = scan(segment, window, part.get());
      if (!scan.isContinuedBy(next)) {
        throw scan.corrupt(next.name().fileName() + " does not continue this segment");
      }
    }
  }

  private void readLast(Segment segment) throws IOException {
    var synced = SyncedEnd.read(disk, directory, identity);
    var position = synced.orElse(SyncedEnd.Position.UNKNOWN);
    long sequence = segment.name().sequence();
    try (var window = new SegmentWindow(disk.open(segment.path(), Disk.Mode.READ))) {
      long syncedEnd = position.offsetIn(sequence);
      var part = survey(segment, window, syncedEnd);
      if (part.isEmpty()) {
        throw new WalException.Corrupt(
            segment.path(), syncedEnd, "no intact append shows the state at the synced end");
      }
      if (part.get().isSealed() || position.sequence() > sequence) {
        throw new WalException.SegmentMissing(directory, sequence + 1, "it was created");
      }
      SegmentScan scan = scan(segment, window, part.get());
      if (!scan.isZeroAfter(scan.end())) {
        scan.refuseIfMoreWasDurable();
      }
      scan.refuseIfEndIsCorrupt(synced);
    }
  }

  private Optional<SegmentSurvey.Replayable> survey(
      Segment segment, SegmentWindow window, long syncedEnd) throws IOException {
    var reader = reader(segment, window, SegmentHeader.BYTES);
    var corrected = entries.correctedBits(segment.name());
    return new SegmentSurvey(segment.path(), window, corrected, reader, syncedEnd)
        .run(segment.header());
  }

  private SegmentScan scan(Segment segment, SegmentWindow window, SegmentSurvey.Replayable part)
      throws IOException {
    index.addSegment(segment.name());
    if (part.lost().isPresent()) {
      replay.restartAfter(part.lost().get());
    }
    var reader = reader(segment, window, part.offset());
    var scan =
        new SegmentScan(segment.path(), segment.name().sequence(), reader, part.chain(), replay);
    scan.runDroppingBefore(part.provenEnd());
    return scan;
  }

  private RecordReader reader(Segment segment, SegmentWindow window, long offset)
      throws IOException {
    return new RecordReader(window, new RecordCodec(identity, segment.name().sequence()), offset);
  }
}
