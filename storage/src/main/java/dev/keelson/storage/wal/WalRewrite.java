package dev.keelson.storage.wal;

import dev.keelson.machine.disk.Disk;
import dev.keelson.raft.Entry;
import dev.keelson.raft.HardState;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.wal.LogWriter.WalSetup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Replaces a corrupt log with one segment that holds its intact suffix. The segment is a new start
 * and is complete before it gets its name, so the rename replaces the whole log atomically.
 */
final class WalRewrite {
  /** Limits the memory for one append, here and in every later replay. */
  private static final int APPEND_BYTES = 1 << 20;

  /** Offsets in a segment must fit in 32 bits. */
  private static final long MAX_BYTES = 1L << 31;

  private final Disk disk;
  private final Path directory;
  private final WalSetup setup;

  WalRewrite(Disk disk, Path directory, WalSetup setup) {
    this.disk = disk;
    this.directory = directory;
    this.setup = setup;
  }

  /** Writes and opens a log that begins after a committed position, at or after the base. */
  WalRecovery.Opened run(WalSalvage.Suffix suffix, LogPosition flushed) throws IOException {
    HardState old = suffix.hardState();
    var atBase =
        flushed.term() > old.term()
            ? new HardState(flushed.term(), 0, flushed.index())
            : new HardState(old.term(), old.votedFor(), flushed.index());
    var header =
        new SegmentHeader(setup.identity(), suffix.sequence() + 1, flushed, atBase, true, 0, 0);
    WalRecovery.deleteTemporaries(disk, directory);
    SegmentSource.Blank blank = new SegmentsOnDemand(disk, directory).take();
    long end;
    try (var output = new SegmentOutput(blank.file(), 0, setup.buffers(), setup.config())) {
      output.put(header.encode(), 0, SegmentHeader.BYTES);
      copyEntries(suffix, header, output);
      output.sync();
      end = output.end();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } finally {
      suffix.view().close();
    }
    disk.rename(blank.path(), directory.resolve(header.name().fileName()));
    disk.syncDirectory(directory);
    var synced = new SyncedEnd.Position(header.sequence(), end);
    SyncedEnd.open(disk, directory, setup.identity(), synced).close();
    return new WalRecovery(disk, directory, setup).open(); // deletes the old segments
  }

  private void copyEntries(WalSalvage.Suffix suffix, SegmentHeader header, SegmentOutput output)
      throws IOException {
    LogView view = suffix.view();
    long copied = header.last().index();
    if (copied > view.lastIndex() || view.termAt(copied) != header.last().term()) {
      return;
    }
    HardState state = header.hardState();
    long commit = Math.max(state.commit(), suffix.hardState().commit());
    var records = new RecordWriter(setup.identity(), header.sequence(), output, header.chain());
    while (copied < view.lastIndex()) {
      List<Entry> entries = view.read(copied + 1, view.lastIndex() + 1, APPEND_BYTES);
      // Everything is synced before the segment gets its name.
      long durableEnd = output.end();
      for (Entry entry : entries) {
        records.entry(entry, durableEnd);
      }
      copied = entries.getLast().index();
      records.hardState(
          new HardState(state.term(), state.votedFor(), Math.min(commit, copied)), durableEnd);
      if (output.end() > MAX_BYTES) {
        throw new IOException(
            "failed to rewrite the WAL in " + directory + ": more than 2 GiB follow the store");
      }
    }
  }
}
