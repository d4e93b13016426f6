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
import java.util.Optional;

/**
 * The log of a member that does not run: read and checked as at a start, and left as it is. Not
 * thread-safe.
 */
public final class StoppedLog implements LogReader, AutoCloseable {
  private final Disk disk;
  private final Path directory;
  private final WalSetup setup;
  private final LogView view;
  private final HardState hardState;
  private final Optional<WalException> damage;
  private final Opening opening;
  private boolean repaired;

  private interface Opening {
    WalRecovery.Opened run(LogPosition flushed) throws IOException;
  }

  private StoppedLog(Disk disk, Path directory, WalSetup setup, WalRecovery.Found found) {
    this.disk = disk;
    this.directory = directory;
    this.setup = setup;
    this.view = found.view();
    this.hardState = found.hardState();
    this.damage = Optional.empty();
    this.opening = flushed -> found.repair().run();
  }

  private StoppedLog(
      Disk disk, Path directory, WalSetup setup, WalSalvage.Suffix suffix, WalException damage) {
    this.disk = disk;
    this.directory = directory;
    this.setup = setup;
    this.view = suffix.view();
    this.hardState = suffix.hardState();
    this.damage = Optional.of(damage);
    this.opening = flushed -> new WalRewrite(disk, directory, setup).run(suffix, flushed);
  }

  /**
   * Opens the log of a directory. If the log is corrupt, but its term, vote and last position are
   * certain, it consists of the entries after the corruption; see {@link #damage}.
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
    try {
      var found = new WalRecovery(disk, directory, setup).read(discardsCorruptEnd);
      return new StoppedLog(disk, directory, setup, found);
    } catch (WalException.Corrupt | WalException.SegmentMissing damage) {
      try {
        var suffix = new WalSalvage(disk, directory, setup).read();
        return new StoppedLog(disk, directory, setup, suffix, damage);
      } catch (WalException refusal) {
        damage.addSuppressed(refusal);
        throw damage;
      }
    }
  }

  /**
   * The corruption for which {@link Wal#open} refuses this log. If present, entries up to {@link
   * #base} may be lost, and they are not known to be committed until a store contains them.
   */
  public Optional<WalException> damage() {
    return damage;
  }

  /**
   * As {@link Wal#open}, without reading the log again. The directory must have stayed locked, and
   * this object must not be read afterwards.
   *
   * @throws WalException the {@link #damage}, if there is any
   */
  public Wal openForWriting() throws IOException {
    if (damage.isPresent()) {
      throw damage.get();
    }
    return openForWriting(base());
  }

  /**
   * The same, but atomically replaces a log that has {@link #damage} with one that begins after the
   * store. The new log keeps the hard state, and the later entries if this log holds the store's
   * position.
   *
   * @param flushed the durable position of the store; ignored without damage
   * @throws WalException the damage, if the store is before {@link #base}
   */
  public Wal openForWriting(LogPosition flushed) throws IOException {
    if (damage.isPresent() && flushed.index() < base().index()) {
      throw damage.get();
    }
    DataDirectoryLock.createDurably(disk, directory.toAbsolutePath());
    view.close(); // the repair may replace the file that was read last
    var wal = new Wal(disk, directory, setup.config(), opening.run(flushed));
    repaired = true;
    return wal;
  }

  /** The position before the first entry. */
  public LogPosition base() {
    return view.base();
  }

  /** The last hard state that was appended. */
  public HardState hardState() {
    return hardState;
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
