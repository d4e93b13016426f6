package dev.keelson.storage.wal;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.work.Worker;
import dev.keelson.raft.Entry;
import dev.keelson.raft.HardState;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.LogReader;
import dev.keelson.storage.wal.LogWriter.WalSetup;
import dev.keelson.storage.wal.SegmentOutput.WriteBuffers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * The replicated log on disk, without a thread: each call does its work before it returns. Not
 * thread-safe. Once a {@link WalWriter} was created from it, it only serves reads, on the thread
 * that submits.
 *
 * <p>After a failed write the log refuses all further writes: what reached the disk is unknown
 * until the log is opened again.
 */
public final class Wal implements LogReader, AutoCloseable {
  private final WalConfig config;
  private final Disk disk;
  private final Path directory;
  private final LogView view;
  private final LogWriter writer;
  private HardState hardState;

  Wal(Disk disk, Path directory, WalConfig config, WalRecovery.Opened opened) {
    this.disk = disk;
    this.directory = directory;
    this.config = config;
    this.view = opened.view();
    this.writer = opened.writer();
    this.hardState = writer.hardState();
  }

  /**
   * Opens the log of a directory, or creates one if there is none. Everything it then holds is
   * durable.
   *
   * <p>A log that was deleted, or whose oldest segments were, looks like a shorter one: compare
   * {@link #base} and {@link #lastIndex} with the applied index of the state machine.
   *
   * @throws WalException if the log cannot be trusted; it was not changed
   */
  public static Wal open(Disk disk, Path directory, WalIdentity identity, WalConfig config)
      throws IOException {
    var setup = new WalSetup(identity, config, WriteBuffers.allocate(config));
    return new Wal(disk, directory, config, new WalRecovery(disk, directory, setup).open());
  }

  /** The last hard state that was appended. */
  public HardState hardState() {
    return hardState;
  }

  /** The position before the first entry. */
  public LogPosition base() {
    return view.base();
  }

  /**
   * Appends atomically: after a crash the append is there as a whole or not at all. Entries from
   * the first one's index on are replaced. Durable only after {@link #sync}.
   */
  public void append(List<Entry> entries, HardState newHardState) throws IOException {
    long ticket = accept(entries, newHardState);
    writer.write(entries, newHardState);
    writer.flush();
    view.trim(ticket);
  }

  /** Makes all appends durable, by one sync. */
  public void sync() throws IOException {
    writer.sync();
  }

  /**
   * Empties the log after a snapshot was installed; it continues after this position. Durable and
   * atomic.
   */
  public void reset(LogPosition base, HardState newHardState) throws IOException {
    writer.reset(base, newHardState);
    acceptReset(base, newHardState);
  }

  /**
   * As {@link #reset}, with the present term and vote, or the position's term if that is later. The
   * position must be committed.
   */
  public void resetTo(LogPosition base) throws IOException {
    long term = Math.max(hardState.term(), base.term());
    reset(
        base,
        new HardState(term, term == hardState.term() ? hardState.votedFor() : 0, base.index()));
  }

  /** Releases the log up to this index; deletes segments that lie wholly below. */
  public void release(long upToIndex) throws IOException {
    view.release(upToIndex);
    writer.release(upToIndex);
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

  /**
   * {@inheritDoc}
   *
   * @throws java.io.UncheckedIOException if an entry must be read from disk and cannot be
   */
  @Override
  public List<Entry> read(long from, long to, long maxBytes) {
    return view.read(from, to, maxBytes);
  }

  /** Syncs what was appended, unless the log failed before. */
  @Override
  public void close() throws IOException {
    try {
      writer.close();
    } finally {
      view.close();
    }
  }

  long accept(List<Entry> entries, HardState newHardState) {
    long ticket = view.accept(entries);
    hardState = newHardState;
    return ticket;
  }

  void acceptReset(LogPosition base, HardState newHardState) throws IOException {
    view.reset(base);
    hardState = newHardState;
  }

  LogView view() {
    return view;
  }

  LogWriter writer() {
    return writer;
  }

  WalConfig config() {
    return config;
  }

  /** Creates an audit, which reads everything on disk again. Thread-safe. */
  public WalAudit audit() {
    return writer.audit();
  }

  /** Prepares segments in advance, on a worker. */
  SegmentSource preparedSegments(Consumer<Throwable> failed, Worker worker) {
    return new PreparedSegments(disk, directory, config, failed, worker);
  }
}
