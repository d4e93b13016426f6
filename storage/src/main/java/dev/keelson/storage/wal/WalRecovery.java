package dev.keelson.storage.wal;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.raft.HardState;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.wal.LogWriter.WalSetup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a log after any kind of stop. First reads and checks everything, then repairs the
 * directory; a log that is refused stays as it is. Can be interrupted at any point and run again.
 *
 * <p>What is proven to have been durable: {@link SyncedEnd} records the last sync, every record
 * contains how far its segment was durable when it was written, a segment's header proves the
 * records of the one before, and a seal proves the file after it. So a bad record is the torn end
 * of the last write only if nothing proves that it was durable; otherwise it is damage. Appends
 * that can be read but are not proven durable may be in the page cache alone, after a failed sync:
 * then the segment is rewritten before anything is trusted.
 */
final class WalRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(WalRecovery.class);
  private static final String ASIDE_SUFFIX = ".torn";

  private final Disk disk;
  private final Path directory;
  private final WalSetup setup;
  private final SegmentIndex index = new SegmentIndex();
  private final SegmentReader reader;
  private Optional<SyncedEnd.Position> synced = Optional.empty();

  /** An opened log: the core's view of it, and its writer. */
  record Opened(LogView view, LogWriter writer) {}

  /** What was found in a log that stays as it is. */
  record Found(LogView view, HardState hardState, Repair repair) {}

  /** Finishes opening a log that was read. */
  interface Repair {
    Opened run() throws IOException;
  }

  WalRecovery(Disk disk, Path directory, WalSetup setup) {
    this.disk = disk;
    this.directory = directory;
    this.setup = setup;
    this.reader = new SegmentReader(disk, directory, setup.identity(), index);
  }

  Opened open() throws IOException {
    DataDirectoryLock.createDurably(disk, directory.toAbsolutePath());
    SegmentList segments = SegmentList.read(disk, directory, setup.identity());
    return segments.live().isEmpty() ? create() : recover(segments, false).repair().run();
  }

  /** Reads and checks a log as {@link #open} does, and changes nothing. */
  Found read(boolean discardsCorruptEnd) throws IOException {
    SegmentList segments = SegmentList.read(disk, directory, setup.identity());
    if (segments.live().isEmpty()) {
      throw new WalException.SegmentMissing(directory);
    }
    return recover(segments, discardsCorruptEnd);
  }

  private Opened create() throws IOException {
    SyncedEnd.delete(disk, directory);
    deleteTemporaries(disk, directory);
    var header =
        new SegmentHeader(setup.identity(), 1, LogPosition.ZERO, HardState.INITIAL, true, 0, 0);
    var factory = new SegmentFactory(disk, directory, setup.config(), setup.buffers());
    SegmentOutput output = factory.create(new SegmentsOnDemand(disk, directory), header);
    index.addSegment(header.name());
    var view = new LogView(reader, setup.config().tailBytes(), header.last());
    return opened(view, header, output, header.chain(), SegmentHeader.BYTES, header.hardState());
  }

  private Found recover(SegmentList segments, boolean discardsCorruptEnd) throws IOException {
    synced = SyncedEnd.read(disk, directory, setup.identity());
    List<SegmentHeader> live = segments.live();
    SegmentHeader first = live.getFirst();
    var view = new LogView(reader, setup.config().tailBytes(), first.last());
    var replay = new LogReplay(view, index, first);
    int last = live.size() - 1;
    for (int i = 0; i <= last; i++) {
      SegmentHeader header = live.get(i);
      index.addSegment(header.name());
      try (SegmentWindow window = window(header)) {
        var scan = new SegmentScan(pathOf(header), header, window, replay);
        scan.run();
        if (scan.sealedFor() == 0 && (i == last || isAbortedRoll(scan, live, i + 1))) {
          checkEnd(header, scan, discardsCorruptEnd);
          List<SegmentHeader> unused = live.subList(i + 1, live.size());
          HardState hardState = replay.hardState();
          // The repair runs when the file is closed, so it cannot scan any further.
          boolean torn = !scan.isZeroAfter(scan.completeEnd());
          return new Found(
              view, hardState, () -> mend(segments, unused, view, header, scan, hardState, torn));
        }
        if (i == last) {
          throw new WalException.SegmentMissing(
              directory,
              scan.sealedFor(),
              header.name().fileName() + " is sealed and refers to it as the next segment");
        }
        checkFollows(scan, live.get(i + 1));
      }
    }
    throw new IllegalStateException("the last segment was not validated");
  }

  /** Whether a segment without a seal was about to be sealed: its successor exists already. */
  private boolean isAbortedRoll(SegmentScan scan, List<SegmentHeader> live, int next)
      throws IOException {
    SegmentHeader successor = live.get(next);
    boolean isBehind =
        scan.end() == successor.previousEnd() && scan.chain() == successor.previousChain();
    // The seal may replace the mark that the run before left at the end.
    boolean isBehindData =
        scan.dataEnd() == successor.previousEnd() && scan.dataChain() == successor.previousChain();
    if (next != live.size() - 1 || !(isBehind || isBehindData)) {
      return false;
    }
    try (SegmentWindow window = window(successor)) {
      var codec = new RecordCodec(setup.identity(), successor.sequence());
      return new RecordReader(window, codec, SegmentHeader.BYTES).isZeroFrom(SegmentHeader.BYTES);
    }
  }

  private static void checkFollows(SegmentScan scan, SegmentHeader next) throws WalException {
    if (scan.sealedFor() == 0) {
      throw scan.corrupt("no valid record, but " + next.name().fileName() + " follows");
    }
    if (scan.sealedFor() != next.sequence() || !scan.isContinuedBy(next)) {
      throw scan.corrupt(next.name().fileName() + " does not continue this segment");
    }
  }

  private void checkEnd(SegmentHeader header, SegmentScan scan, boolean discardsCorruptEnd)
      throws IOException {
    long newest = synced.orElse(SyncedEnd.Position.UNKNOWN).sequence();
    if (newest > header.sequence()) {
      throw new WalException.SegmentMissing(directory, newest, "it was synced");
    }
    if (!scan.isZeroAfter(scan.end())) {
      scan.refuseIfMoreWasDurable();
    }
    try {
      scan.refuseIfEndIsCorrupt(synced);
    } catch (WalException.Corrupt e) {
      if (!discardsCorruptEnd) {
        throw e;
      }
      LOG.warn(
          "discarding the end of the WAL, which may hold acknowledged writes: {}", e.getMessage());
    }
  }

  private Opened mend(
      SegmentList segments,
      List<SegmentHeader> unused,
      LogView view,
      SegmentHeader header,
      SegmentScan scan,
      HardState found,
      boolean torn)
      throws IOException {
    if (!segments.overtaken().isEmpty()) {
      disk.syncDirectory(directory); // the name of the segment that replaces them
    }
    for (SegmentName overtaken : segments.overtaken()) {
      disk.delete(directory.resolve(overtaken.fileName()));
    }
    for (SegmentHeader segment : unused) {
      disk.delete(pathOf(segment));
    }
    deleteTemporaries(disk, directory);
    // Always: the run before may have ended before its file names were durable.
    disk.syncDirectory(directory);
    if (scan.end() == SegmentHeader.BYTES) {
      renewBefore(segments.live(), header);
    }
    // Entries that were released were committed, even if the record of that commit index was never
    // synced.
    var hardState =
        new HardState(
            found.term(), found.votedFor(), Math.max(found.commit(), view.base().index()));
    boolean isUncertain = torn || !scan.isProven(synced.orElse(SyncedEnd.Position.UNKNOWN));
    if (isUncertain) {
      LOG.warn(
          "rewrote the end of the WAL: file={} bytes={} lastIndex={} reason={}",
          pathOf(header),
          scan.dataEnd(),
          view.lastIndex(),
          torn ? "discarded a torn write" : "not known to be synced");
    }
    // An earlier release leaves an unsynced mark at the end, where only zeros may be.
    if (isUncertain || scan.completeEnd() > scan.dataEnd()) {
      return copyTail(view, header, scan, hardState, torn);
    }
    var output =
        new SegmentOutput(
            disk.open(pathOf(header), Disk.Mode.WRITE),
            scan.dataEnd(),
            setup.buffers(),
            setup.config());
    return opened(view, header, output, scan.dataChain(), scan.dataEnd(), hardState);
  }

  /**
   * Rewrites a sealed segment if no later record proves the seal. After an interrupted roll the
   * seal may be in the page cache alone, and records in the next segment must not be durable
   * without it.
   */
  private void renewBefore(List<SegmentHeader> live, SegmentHeader header) throws IOException {
    int before = live.indexOf(header) - 1;
    if (before < 0) {
      return;
    }
    SegmentHeader sealed = live.get(before);
    long size;
    try (SegmentWindow window = window(sealed)) {
      size = window.size();
    }
    SegmentSource.Blank blank = new SegmentsOnDemand(disk, directory).take();
    try (var output = new SegmentOutput(blank.file(), 0, setup.buffers(), setup.config())) {
      copy(sealed, size, output);
      output.sync();
    }
    verifyCopy(blank.path(), sealed, header.previousEnd(), header.previousChain(), true);
    disk.rename(blank.path(), pathOf(sealed));
    disk.syncDirectory(directory);
  }

  /** Copies the complete records into a new file, which replaces the old one. */
  private Opened copyTail(
      LogView view, SegmentHeader header, SegmentScan scan, HardState hardState, boolean torn)
      throws IOException {
    long end = scan.dataEnd();
    Path original = pathOf(header);
    SegmentSource.Blank blank = new SegmentsOnDemand(disk, directory).take();
    var output = new SegmentOutput(blank.file(), 0, setup.buffers(), setup.config());
    copy(header, end, output);
    output.sync();
    verifyCopy(blank.path(), header, end, scan.dataChain(), false);
    if (torn) {
      keepAside(original);
    }
    disk.rename(blank.path(), original);
    disk.syncDirectory(directory);
    return opened(view, header, output, scan.dataChain(), end, hardState);
  }

  private void copy(SegmentHeader header, long end, SegmentOutput output) throws IOException {
    var chunk = new byte[1 << 16];
    try (SegmentWindow window = window(header)) {
      output.put(header.encode(), 0, SegmentHeader.BYTES);
      for (long at = SegmentHeader.BYTES; at < end; at += chunk.length) {
        int count = (int) Math.min(chunk.length, end - at);
        ByteBuffer source = window.at(at, count);
        source.get(source.position(), chunk, 0, count);
        output.put(chunk, 0, count);
      }
    }
  }

  /**
   * Reads the copied part again. If the disk returned wrong data, the original must stay, or the
   * damage would last.
   *
   * @param chain checksum of the last record before the end
   */
  private void verifyCopy(Path copy, SegmentHeader header, long end, int chain, boolean isSealed)
      throws IOException {
    try (var window = new SegmentWindow(disk.open(copy, Disk.Mode.READ))) {
      var codec = new RecordCodec(header.identity(), header.sequence());
      var reader = new RecordReader(window, codec, SegmentHeader.BYTES);
      int last = header.chain();
      for (var record = reader.peek(); reader.offset() < end; record = reader.peek()) {
        if (record.isEmpty() || record.get().previous() != last) {
          break;
        }
        last = record.get().checksum();
        reader.skip(record.get());
      }
      if (reader.offset() != end || last != chain || (isSealed && reader.peek().isEmpty())) {
        throw new IOException(
            "failed to read %s a second time at offset %d"
                .formatted(pathOf(header), reader.offset()));
      }
    }
  }

  /** Keeps the newest torn file for analysis. */
  private void keepAside(Path original) throws IOException {
    for (String name : disk.list(directory)) {
      if (name.endsWith(ASIDE_SUFFIX)) {
        disk.delete(directory.resolve(name));
      }
    }
    disk.link(original, directory.resolve(original.getFileName() + ASIDE_SUFFIX));
  }

  static void deleteTemporaries(Disk disk, Path directory) throws IOException {
    for (String name : disk.list(directory)) {
      if (name.endsWith(SegmentSource.TEMPORARY_SUFFIX)) {
        disk.delete(directory.resolve(name));
      }
    }
  }

  private Opened opened(
      LogView view,
      SegmentHeader header,
      SegmentOutput output,
      int chain,
      long durableEnd,
      HardState hardState)
      throws IOException {
    var tail =
        new LogWriter.Tail(header.sequence(), output, chain, durableEnd, view.last(), hardState);
    return new Opened(view, new LogWriter(disk, directory, setup, index, tail));
  }

  private SegmentWindow window(SegmentHeader header) throws IOException {
    return new SegmentWindow(disk.open(pathOf(header), Disk.Mode.READ));
  }

  private Path pathOf(SegmentHeader header) {
    return directory.resolve(header.name().fileName());
  }
}
