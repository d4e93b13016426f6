package dev.keelson.raft;

/**
 * The bounds a node works within.
 *
 * @param id this member; never 0
 * @param electionTicks ticks without a leader before a member starts an election; the actual
 *     timeout is drawn from {@code [electionTicks, 2 * electionTicks)}
 * @param heartbeatTicks ticks between a leader's heartbeats; less than electionTicks
 * @param maxAppendBytes payload of one append request; one larger entry still goes alone
 * @param maxInflightAppends append requests in flight to one follower
 * @param maxInflightBytes of entries in flight to one follower, each with its overhead; the last
 *     append may go over it
 * @param maxUncommittedBytes payload in the log that no quorum holds yet; beyond it proposals are
 *     refused
 * @param maxApplyBytes payload handed to the state machine and not yet both applied and durable
 * @param maxPendingReads reads that wait for an index; beyond it they fail
 */
public record RaftConfig(
    long id,
    int electionTicks,
    int heartbeatTicks,
    long maxAppendBytes,
    int maxInflightAppends,
    long maxInflightBytes,
    long maxUncommittedBytes,
    long maxApplyBytes,
    int maxPendingReads) {

  /** The production value. The transport's queue must take as much: what it drops is sent again. */
  public static final long MAX_INFLIGHT_BYTES = 16L << 20;

  /** The production value. A follower whose syncs take a second still gets each entry at once. */
  public static final int MAX_INFLIGHT_APPENDS = 8_192;

  /** The production value of {@code maxUncommittedBytes} and {@code maxApplyBytes}. */
  public static final long MAX_WAITING_BYTES = 64L << 20;

  /**
   * The most {@link Effect.Apply} effects that are outstanding. The state machine must queue that
   * many without blocking, or a long command would stop the heartbeats.
   */
  public static final int MAX_APPLY_BATCHES = 8_192;

  public RaftConfig {
    Invariant.check(id != 0, "a member's id must not be 0");
    Invariant.check(
        heartbeatTicks > 0 && electionTicks > heartbeatTicks,
        "election ticks %d must exceed heartbeat ticks %d",
        electionTicks,
        heartbeatTicks);
  }

  /** The production bounds (MEM-bound). */
  public static RaftConfig defaults(long id, int electionTicks, int heartbeatTicks) {
    long mebibyte = 1L << 20;
    return new RaftConfig(
        id,
        electionTicks,
        heartbeatTicks,
        mebibyte,
        MAX_INFLIGHT_APPENDS,
        MAX_INFLIGHT_BYTES,
        MAX_WAITING_BYTES,
        MAX_WAITING_BYTES,
        100_000);
  }

  /** With another bound on the payload that waits for its commit, and on what waits for apply. */
  public RaftConfig withWaitingBytes(long bytes) {
    return new RaftConfig(
        id,
        electionTicks,
        heartbeatTicks,
        maxAppendBytes,
        maxInflightAppends,
        maxInflightBytes,
        bytes,
        bytes,
        maxPendingReads);
  }
}
