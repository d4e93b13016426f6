package dev.keelson.storage.wal;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.raft.Entry;
import dev.keelson.raft.HardState;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.LogReader;
import dev.keelson.storage.wal.LogWriter.WalSetup;
import dev.keelson.storage.wal.SegmentOutput.WriteBuffers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The log of a member that does not run: read and checked as at a start, and left as it is. Not
 * thread-safe.
 */
public final class StoppedLog implements LogReader, AutoCloseable {
  private final Disk disk;
  private final Path directory;
  private final WalConfig config;
  private final WalRecovery.Found found;
  private final LogView view;
  private boolean repaired;

  private StoppedLog(Disk disk, Path directory, WalConfig config, WalRecovery.Found found) {
    this.disk = disk;
    this.directory = directory;
    this.config = config;
    this.found = found;
    this.view = found.view();
  }

  /**
   * Opens the log of a directory.
   *
   * @throws WalException if there is none, or it cannot be trusted
   */
  public static StoppedLog open(Disk disk, Path directory, WalIdentity identity, WalConfig config)
      throws IOException {
    return open(disk, directory, identity, config, false);
  }

  /**
   * The same, but can treat corruption in the last synced write as a torn write, which loses it.
   */
  public static StoppedLog open(
      Disk disk, Path directory, WalIdentity identity, WalConfig config, boolean discardsCorruptEnd)
      throws IOException {
    var setup = new WalSetup(identity, config, WriteBuffers.allocate(config));
    return new StoppedLog(
        disk, directory, config, new WalRecovery(disk, directory, setup).read(discardsCorruptEnd));
  }

  /**
   * As {@link Wal#open}, without reading the log again. The directory must have stayed locked, and
   * this object must not be read afterwards.
   */
  public Wal openForWriting() throws IOException {
    DataDirectoryLock.createDurably(disk, directory.toAbsolutePath());
    view.close(); // the repair may replace the file that was read last
    var wal = new Wal(disk, directory, config, found.repair().run());
    repaired = true;
    return wal;
  }

  /** The position before the first entry. */
  public LogPosition base() {
    return view.base();
  }

  /** The last hard state that was appended. */
  public HardState hardState() {
    return found.hardState();
  }

  /** The position of the last entry. */
  public LogPosition last() {
    return view.last();
  }

  @Override
  public long firstIndex() {
    return view.firstIndex();
  }

  @Override
  public long lastIndex() {
    return view.lastIndex();
  }

  @Override
  public long termAt(long index) {
    return view.termAt(index);
  }

  @Override
  public List<Entry> read(long from, long to, long maxBytes) {
    return view.read(from, to, maxBytes);
  }

  @Override
  public void close() throws IOException {
    if (!repaired) {
      view.close();
    }
  }
}
