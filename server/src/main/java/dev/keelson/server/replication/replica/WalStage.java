package dev.keelson.server.replication.replica;

import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.Workers;
import dev.keelson.raft.Entry;
import dev.keelson.raft.HardState;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.LogReader;
import dev.keelson.server.support.log.LogLimiter;
import dev.keelson.storage.wal.Wal;
import dev.keelson.storage.wal.WalListener;
import dev.keelson.storage.wal.WalWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log as the replica thread uses it; the writing is done by "keelson-wal". */
public final class WalStage implements ReplicaLog, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(WalStage.class);
  private static final long SLOW_SYNC_NANOS = 100_000_000;

  private final WalWriter writer;
  private final ResetListener resetListener;
  private final WalMeasures measures = new WalMeasures();
  private final EntrySizes entrySizes = new EntrySizes();
  private final ReplicaInbox inbox;
  private final LogLimiter slowSyncs;
  private volatile long lastSequence;

  /** Hears, on the replica thread, that the log goes on after a snapshot, durably. */
  @FunctionalInterface
  public interface ResetListener {
    void logWasReset() throws IOException;
  }

  /** Starts the writer. */
  public WalStage(
      Wal wal,
      ReplicaInbox inbox,
      ResetListener resetListener,
      MemberFailure failure,
      Clock clock,
      Workers workers) {
    this.resetListener = resetListener;
    this.inbox = inbox;
    this.slowSyncs = new LogLimiter(clock);
    this.writer = new WalWriter(wal, new Reports(inbox, failure), this::synced, clock, workers);
  }

  @Override
  public void append(long sequence, List<Entry> entries, HardState hardState, boolean mustSync) {
    long bytes = 0;
    for (var entry : entries) {
      bytes += entry.bytesInFlight();
    }
    entrySizes.add(entries.size(), bytes);
    lastSequence = sequence;
    // False if the log has failed: its listener stops the member.
    var unused = writer.submit(sequence, entries, hardState, mustSync);
  }

  @Override
  public void resetTo(LogPosition position) {
    var old = writer.log().hardState();
    try {
      writer.reset(position, new HardState(old.term(), old.votedFor(), position.index()));
      resetListener.logWasReset();
    } catch (IOException e) {
      throw new UncheckedIOException("failed to reset the WAL after a snapshot", e);
    }
  }

  @Override
  public void release(long upToIndex) {
    if (upToIndex >= writer.log().firstIndex()) {
      discard(upToIndex);
    }
  }

  @Override
  public void discard(long upToIndex) {
    try {
      var unused = writer.release(upToIndex);
    } catch (IOException e) {
      throw new UncheckedIOException("failed to release old WAL segments", e);
    }
  }

  @Override
  public void roll() {
    writer.roll();
  }

  @Override
  public LogReader entries() {
    return writer.log();
  }

  @Override
  public long busyNanos() {
    return writer.busyNanos();
  }

  @Override
  public long averageEntryBytes() {
    return entrySizes.average();
  }

  @Override
  public void close() throws IOException {
    writer.close();
  }

  /** Whether every entry that was appended is durable. */
  public boolean isSynced() {
    return inbox.persisted.get() >= lastSequence;
  }

  public WalMeasures measures() {
    return measures;
  }

  /** Appends that wait to be written. */
  public int queued() {
    return writer.queued();
  }

  private void synced(long syncNanos, int appends, long payloadBytes) {
    measures.synced(syncNanos, appends, payloadBytes);
    if (syncNanos > SLOW_SYNC_NANOS && slowSyncs.admit("slow fsync").isPresent()) {
      log.warn(
          "slow fsync ms={} appends={} bytes={}", syncNanos / 1_000_000, appends, payloadBytes);
    }
  }

  private record Reports(ReplicaInbox inbox, MemberFailure failure) implements WalListener {
    @Override
    public void persisted(long sequence) {
      inbox.persisted(sequence);
    }

    @Override
    public void failed(Throwable cause) {
      failure.memberFailed("keelson-wal", cause);
    }
  }
}
