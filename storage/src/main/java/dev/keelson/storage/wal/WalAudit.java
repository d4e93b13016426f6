package dev.keelson.storage.wal;

import dev.keelson.machine.disk.Disk;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log's files again, once, to find damage before the data is needed (DK-scrub). Runs
 * beside the writer, with its own file handles, and judges by the files alone: whatever is proven
 * to have been durable must still be there. Confined to one thread.
 */
public final class WalAudit implements AutoCloseable {
  private final Disk disk;
  private final Path directory;
  private final WalIdentity identity;
  private final SegmentIndex index;
  private final SyncedEnd.Position synced;
  private final Deque<SegmentName> left;
  private @Nullable SegmentAudit current;

  WalAudit(
      Disk disk,
      Path directory,
      WalIdentity identity,
      SegmentIndex index,
      SyncedEnd.Position synced) {
    this.synced = synced;
    this.disk = disk;
    this.directory = directory;
    this.identity = identity;
    this.index = index;
    this.left = new ArrayDeque<>(index.segments());
  }

  /**
   * Reads on, at most a part of a segment.
   *
   * @return bytes that were read; 0 when everything has been read that was there at the beginning
   * @throws WalException if something that was durable cannot be read any more
   */
  public long step() throws IOException {
    while (true) {
      var segment = current != null ? current : open();
      if (segment == null) {
        return 0;
      }
      current = segment;
      long bytes = segment.step();
      if (bytes > 0) {
        return bytes;
      }
      close();
    }
  }

  private @Nullable SegmentAudit open() throws IOException {
    while (!left.isEmpty()) {
      var name = left.removeFirst();
      Path path = directory.resolve(name.fileName());
      try {
        var file = disk.open(path, Disk.Mode.READ);
        return new SegmentAudit(
            path,
            name,
            identity,
            new SegmentWindow(file),
            () -> hasSuccessor(name),
            synced.offsetIn(name.sequence()));
      } catch (NoSuchFileException e) {
        requireReleased(name);
      }
    }
    return null;
  }

  /**
   * Checks that a missing file was released: only the oldest segment ever is, and its file is
   * deleted first.
   */
  private void requireReleased(SegmentName name) throws WalException {
    List<SegmentName> live = index.segments();
    if (live.equals(List.of(name))) {
      throw new WalException.SegmentMissing(directory, name.sequence(), "it is being written");
    }
    if (live.indexOf(name) > 0) {
      throw new WalException.SegmentMissing(
          directory, name.sequence(), live.getFirst().fileName() + " exists");
    }
  }

  /**
   * Whether the writer has gone on to another segment, so that this one must end with a durable
   * seal. A segment that was dropped with the whole log, for a snapshot, has none.
   */
  private boolean hasSuccessor(SegmentName name) {
    List<SegmentName> live = index.segments();
    return live.contains(name) && !live.getLast().equals(name);
  }

  /** Lets go of the open file. */
  @Override
  public void close() throws IOException {
    var open = current;
    current = null;
    if (open != null) {
      open.close();
    }
  }
}
