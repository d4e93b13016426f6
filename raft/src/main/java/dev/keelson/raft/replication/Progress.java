package dev.keelson.raft.replication;

import dev.keelson.raft.Entry;
import dev.keelson.raft.Invariant;
import dev.keelson.raft.PeerProgress;
import dev.keelson.raft.RaftConfig;
import java.util.List;

/**
 * The leader's replication state for one follower: what is known to be durable there (match), what
 * to send next, and whether to wait for answers. Changed by the leader only; always {@code match <
 * next}.
 */
public final class Progress {
  /**
   * A minute, unless the election timeout was changed: code that is often used is compiled then.
   */
  private static final int PERIODS_THAT_MATTER = 60;

  private final long id;
  private final Inflights inflights;
  private ProgressState state = ProgressState.PROBE;
  private long matchIndex;
  private long nextIndex;
  private long commitSent;
  private boolean probeSent;
  private boolean recentlyActive;
  private boolean activeBefore;
  private boolean stopping;

  private int periodsConnected;

  /**
   * Last index of the snapshot that the follower waits for or is installing; 0 if there is none.
   */
  private long snapshotIndex;

  private int ticksWithoutAnswer;
  private int ticksUntilRetry;

  Progress(long id, long nextIndex, RaftConfig config) {
    this.id = id;
    this.nextIndex = nextIndex;
    this.inflights = new Inflights(config.maxInflightAppends(), config.maxInflightBytes());
  }

  public long id() {
    return id;
  }

  public ProgressState state() {
    return state;
  }

  public long matchIndex() {
    return matchIndex;
  }

  long nextIndex() {
    return nextIndex;
  }

  public boolean isRecentlyActive() {
    return recentlyActive;
  }

  PeerProgress snapshot() {
    return new PeerProgress(
        id,
        state,
        matchIndex,
        nextIndex,
        Math.max(matchIndex, snapshotIndex),
        inflights.count(),
        recentlyActive || activeBefore);
  }

  /** Whether only heartbeats may be sent. */
  boolean isPaused() {
    return switch (state) {
      case PROBE -> probeSent;
      case REPLICATE -> inflights.isFull();
      case SNAPSHOT -> true;
    };
  }

  /** Whether the follower was not sent this commit index yet, though it may be sent appends. */
  boolean lacksCommit(long commit) {
    return state == ProgressState.REPLICATE && commitSent < commit;
  }

  void sent(List<Entry> entries, long commit) {
    commitSent = commit;
    if (state == ProgressState.PROBE) {
      probeSent = true;
      ticksWithoutAnswer = 0;
      return;
    }
    if (entries.isEmpty()) {
      return;
    }
    if (inflights.count() == 0) {
      ticksWithoutAnswer = 0;
    }
    long bytes = 0;
    for (var entry : entries) {
      bytes += entry.bytesInFlight();
    }
    nextIndex = entries.getLast().index() + 1;
    inflights.add(nextIndex - 1, bytes);
  }

  /** Whether its last heartbeat response said that it stops soon. */
  public boolean isStopping() {
    return stopping;
  }

  public void stops(boolean soon) {
    stopping = soon;
  }

  void answered() {
    recentlyActive = true;
  }

  /**
   * For how many periods of check-quorum it has answered without a break, up to the number that
   * matters. A process that has just started is slow.
   */
  public int periodsConnected() {
    return periodsConnected;
  }

  /** Begins a new period of check-quorum. */
  public void forgetActivity() {
    periodsConnected = recentlyActive ? Math.min(periodsConnected + 1, PERIODS_THAT_MATTER) : 0;
    activeBefore = recentlyActive;
    recentlyActive = false;
  }

  /**
   * The follower has acknowledged everything up to the index.
   *
   * @return whether the acknowledgement is new, so that there may be something to commit or to send
   */
  boolean accepted(long index, long firstLogIndex) {
    boolean moved = index > matchIndex;
    if (moved) {
      matchIndex = index;
      nextIndex = Math.max(nextIndex, index + 1);
      ticksWithoutAnswer = 0;
    }
    switch (state) {
      case PROBE -> {
        if (moved || index == nextIndex - 1) {
          becomeReplicate();
          return true;
        }
      }
      case REPLICATE -> inflights.arrivedThrough(index);
      case SNAPSHOT -> {
        // The follower has reached the log again, by the snapshot or otherwise: replication goes
        // on.
        if (moved && matchIndex + 1 >= firstLogIndex) {
          becomeReplicate();
        }
      }
    }
    return moved;
  }

  /**
   * The follower does not hold the entry before an append.
   *
   * @param probeIndex the last index at which the logs may agree
   * @return whether this answers an append that is still awaited
   */
  boolean rejected(long rejectedIndex, long probeIndex) {
    if (rejectedIndex <= matchIndex || state == ProgressState.SNAPSHOT) {
      return false;
    }
    if (state == ProgressState.REPLICATE) {
      becomeProbe();
      return true;
    }
    if (rejectedIndex != nextIndex - 1) {
      return false;
    }
    nextIndex = Math.max(Math.min(rejectedIndex, probeIndex + 1), matchIndex + 1);
    snapshotIndex = 0;
    probeSent = false;
    return true;
  }

  void becomeProbe() {
    probeFrom(matchIndex + 1);
  }

  void pause() {
    probeFrom(nextIndex);
    probeSent = true;
  }

  private void probeFrom(long index) {
    state = ProgressState.PROBE;
    nextIndex = index;
    snapshotIndex = 0;
    probeSent = false;
    ticksWithoutAnswer = 0;
    inflights.clear();
  }

  private void becomeReplicate() {
    state = ProgressState.REPLICATE;
    nextIndex = matchIndex + 1;
    snapshotIndex = 0;
    probeSent = false;
    ticksWithoutAnswer = 0;
    inflights.clear();
  }

  /** The follower needs a snapshot of this index or a later one. */
  void becomeSnapshot(long atLeastIndex) {
    state = ProgressState.SNAPSHOT;
    snapshotIndex = atLeastIndex;
    probeSent = false;
    ticksUntilRetry = 0;
    inflights.clear();
  }

  void snapshotDelivered(long deliveredIndex) {
    Invariant.check(
        state == ProgressState.SNAPSHOT, "snapshot delivered to member %d in state %s", id, state);
    probeFrom(Math.max(matchIndex, deliveredIndex) + 1);
    snapshotIndex = deliveredIndex;
    // The follower is busy installing. A heartbeat that it answers later makes the leader probe
    // again.
    probeSent = true;
  }

  void snapshotFailed(int retryTicks) {
    ticksUntilRetry = retryTicks;
  }

  void connectionLost() {
    periodsConnected = 0;
    if (state == ProgressState.REPLICATE) {
      becomeProbe();
    }
  }

  void tick() {
    ticksWithoutAnswer++;
    if (state == ProgressState.SNAPSHOT && ticksUntilRetry > 0 && --ticksUntilRetry == 0) {
      becomeProbe();
    }
  }

  /**
   * Whether an append must be taken for lost: the follower is alive, but has not acknowledged it
   * for this many ticks. True once per period.
   */
  boolean takeStalled(int ticks) {
    if (ticksWithoutAnswer < ticks || (matchIndex == nextIndex - 1 && !probeSent)) {
      return false;
    }
    ticksWithoutAnswer = 0;
    probeSent = false;
    return true;
  }
}
