package dev.keelson.server.replication.exhaustive;

import dev.keelson.raft.Entry;
import dev.keelson.raft.HardState;
import dev.keelson.raft.InMemoryLog;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.LogReader;
import dev.keelson.server.replication.replica.ReplicaLog;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/** A member's WAL. An append is readable at once, and a power loss undoes it until it is synced. */
final class ModelWal implements ReplicaLog {
  private record Write(long sequence, List<Entry> entries, HardState hardState) {}

  private final Member member;
  private final InMemoryLog synced = new InMemoryLog();
  private final ArrayDeque<Write> unsynced = new ArrayDeque<>();
  private InMemoryLog readable = new InMemoryLog();
  private HardState hardState = HardState.INITIAL;
  private Optional<LogPosition> installMarker = Optional.empty();
  private long syncedSequence;
  private boolean hung;

  ModelWal(Member member) {
    this.member = member;
  }

  InMemoryLog readable() {
    return readable;
  }

  InMemoryLog synced() {
    return synced;
  }

  /** The last one that was synced. */
  HardState hardState() {
    return hardState;
  }

  long syncedSequence() {
    return syncedSequence;
  }

  @Override
  public void append(long sequence, List<Entry> entries, HardState state, boolean mustSync) {
    readable.append(entries);
    unsynced.add(new Write(sequence, List.copyOf(entries), state));
  }

  void hang() {
    hung = true;
  }

  /** A WAL that has nothing to write does not hang. */
  boolean isHung() {
    return hung && !unsynced.isEmpty();
  }

  void resume() {
    hung = false;
  }

  /** Syncs all appends unless the WAL hangs. Returns whether there were any. */
  boolean sync() {
    if (hung || unsynced.isEmpty()) {
      return false;
    }
    for (var write : unsynced) {
      synced.append(write.entries);
      hardState = write.hardState;
      syncedSequence = write.sequence;
    }
    unsynced.clear();
    member.node().inbox.persisted(syncedSequence);
    return true;
  }

  /** The replica thread waits in this call until a hung WAL resumes. */
  @Override
  public void resetTo(LogPosition position) {
    resume();
    sync();
    readable.resetTo(position);
    synced.resetTo(position);
    long term = Math.max(hardState.term(), position.term());
    long vote = term == hardState.term() ? hardState.votedFor() : 0;
    hardState = new HardState(term, vote, position.index());
    clearMarker();
  }

  /** Like {@code InstallMarker}, lasts from the installation of a snapshot to the reset. */
  void markInstallation(LogPosition position) {
    installMarker = Optional.of(position);
  }

  void clearMarker() {
    installMarker = Optional.empty();
  }

  boolean isMarked(LogPosition position) {
    return installMarker.equals(Optional.of(position));
  }

  @Override
  public void release(long upToIndex) {
    readable.compactTo(upToIndex);
    synced.compactTo(upToIndex);
  }

  @Override
  public void discard(long upToIndex) {
    release(upToIndex);
  }

  @Override
  public void roll() {}

  @Override
  public LogReader entries() {
    return readable;
  }

  void losePower() {
    unsynced.clear();
    readable = synced.copy();
    syncedSequence = 0;
    hung = false;
  }

  @Override
  public long busyNanos() {
    return 0;
  }

  @Override
  public long averageEntryBytes() {
    return 1;
  }
}
