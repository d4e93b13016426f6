package dev.keelson.storage.wal;

import dev.keelson.machine.disk.Disk;
import dev.keelson.raft.Entry;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads entries that are no longer in memory, through its own file handles: an interrupt closes the
 * handle in use, and must not close the writer's. Keeps the last segment open. Confined to the
 * reader's thread.
 */
final class SegmentReader implements AutoCloseable {
  /**
   * Twice the distance of the index's points: less than one of it is read before the first entry.
   */
  private static final int WINDOW_BYTES = 2 * SegmentIndex.POINT_BYTES;

  private final Disk disk;
  private final Path directory;
  private final WalIdentity identity;
  private final SegmentIndex index;
  private final Map<SegmentName, Set<Long>> correctedBits = new HashMap<>();
  private @Nullable Open open;

  private record Open(SegmentName name, Path path, SegmentWindow window) {}

  SegmentReader(Disk disk, Path directory, WalIdentity identity, SegmentIndex index) {
    this.disk = disk;
    this.directory = directory;
    this.identity = identity;
    this.index = index;
  }

  /**
   * Adds the entries {@code [from, to)} to the list: at least one, then as many as fit in the
   * bytes.
   */
  void read(long from, long to, ByteBudget budget, List<Entry> target) throws IOException {
    long next = from;
    while (next < to) {
      SegmentIndex.Location location = index.find(next);
      long until = Math.min(to, location.untilIndex());
      long reached;
      try {
        reached = readRun(location, next, until, budget, target);
      } catch (IOException e) {
        // The handle may be what failed, closed by an interrupt: the next read opens another.
        closeCurrent(e);
        throw e instanceof NoSuchFileException
            ? new WalException.SegmentMissing(
                directory, location.segment().sequence(), "it holds entry " + next)
            : e;
      }
      if (reached < until) {
        return;
      }
      next = until;
    }
  }

  /** Reads on from a point; returns the first index that was not read. */
  private long readRun(
      SegmentIndex.Location location, long from, long until, ByteBudget budget, List<Entry> target)
      throws IOException {
    Open segment = open(location.segment());
    segment.window().forget();
    var codec = new RecordCodec(identity, location.segment().sequence());
    var reader = new RecordReader(segment.window(), codec, location.offset());
    long expected = location.index();
    while (expected < until) {
      RecordHeader header = reader.peek().orElse(null);
      if (header == null || (header.type() == RecordType.ENTRY && header.index() != expected)) {
        throw new WalException.Corrupt(
            segment.path(), reader.offset(), "expected entry " + expected + " at this offset");
      }
      if (header.type() == RecordType.ENTRY) {
        if (expected >= from) {
          if (!budget.take(header.payloadLength())) {
            return expected;
          }
          target.add(reader.entry(header));
        }
        expected++;
      }
      reader.skip(header);
    }
    return expected;
  }

  /** The bits of a segment that this reader inverts. Only {@link WalSalvage} adds any. */
  Set<Long> correctedBits(SegmentName name) {
    return correctedBits.computeIfAbsent(name, unused -> new HashSet<>());
  }

  private Open open(SegmentName name) throws IOException {
    Open current = open;
    if (current == null || !current.name().equals(name)) {
      close();
      Path path = directory.resolve(name.fileName());
      var window = new SegmentWindow(disk.open(path, Disk.Mode.READ), WINDOW_BYTES);
      current = new Open(name, path, window.correcting(correctedBits.getOrDefault(name, Set.of())));
      open = current;
    }
    return current;
  }

  private void closeCurrent(IOException reason) {
    try {
      close();
    } catch (IOException e) {
      reason.addSuppressed(e);
    }
  }

  /** Closes the open file, before segments are released. */
  @Override
  public void close() throws IOException {
    Open current = open;
    if (current != null) {
      open = null;
      current.window().close();
    }
  }
}
