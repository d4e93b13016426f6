package dev.keelson.server.health;

import dev.keelson.api.peer.Ping.Pace;
import dev.keelson.raft.RaftStatus;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Whether a leader gives way, and to whom. It does so only for a member that could win the election
 * and is better off, so that a shared fault causes no elections.
 *
 * @param successors the best choices for any change of the leader, including a shutdown
 * @param slowMillis for how long its disk has been much slower than those of a quorum
 * @param cooldowns the milliseconds until it may repeat each kind of handover
 */
public record Leadership(
    Optional<Handover> handover,
    List<Long> successors,
    long slowMillis,
    Map<Handover, Long> cooldowns) {
  static final Leadership NONE = new Leadership(Optional.empty(), List.of(), 0, Map.of());

  // In election timeouts.
  private static final int MAX_WITHOUT_WAL = Shedding.LEADER_WITHOUT_WAL + 2;
  private static final int UNEXPLAINED_STALL = 5;
  private static final int SLOW = 5;

  private static final long SLOW_WAL_MICROS = 50_000;
  private static final int SLOWER_THAN_PEERS = 4;

  /** Why a leader gives way. */
  public enum Handover {
    /** It reaches no majority that can sync, but its successor does. */
    NO_MAJORITY(0),
    STALLED(0),
    /** It does not commit, although the reports show no cause. */
    NO_COMMIT(60),
    CORRUPT(5),
    DISK_LOW(5),
    SLOW_DISK(60);

    /** In election timeouts. A transfer that fails delays writes, and not every one helps. */
    private final int cooldown;

    Handover(int cooldown) {
      this.cooldown = cooldown;
    }

    /** Whether the leader cannot wait until its successor has the whole log. */
    boolean isImmediate() {
      return this == NO_MAJORITY || this == STALLED || this == NO_COMMIT;
    }
  }

  Leadership next(
      HealthPolicy policy, Facts own, Peers peers, RaftStatus status, Shedding shed, Space space) {
    long timeout = policy.timeoutMillis();
    var waiting = new EnumMap<Handover, Long>(Handover.class);
    cooldowns.forEach((why, millis) -> waiting.put(why, millis - policy.tickMillis()));
    waiting.values().removeIf(millis -> millis <= 0);
    if (!status.isLeader() || peers.isQuorum(id -> id == status.id())) {
      return new Leadership(Optional.empty(), List.of(), 0, waiting);
    }
    var progress = own.progress();
    var electable = peers.electable(!progress.isWalStalled());
    var healthy = peers.betterThan(Condition.DISK_LOW, electable);
    // A stall that all members share reaches their reports a moment later.
    long ownLag = Math.max(progress.lag(), timeout);
    var current =
        electable.stream().filter(id -> peers.paceOf(id).getLagMillis() <= ownLag / 2).toList();
    var faster = fasterPeer(policy, own, peers, healthy).stream().toList();
    // A few fast syncs do not restart the count.
    long slow =
        Math.clamp(
            slowMillis + (faster.isEmpty() ? -1 : 1) * policy.tickMillis(), 0, SLOW * timeout);
    for (var why : Handover.values()) {
      List<Long> candidates =
          switch (why) {
            case NO_MAJORITY ->
                when(own.has(Condition.CANNOT_COMMIT) && !hasQuorum(own, peers, status), electable);
            case STALLED -> when(isStalled(policy, own, shed), current);
            case NO_COMMIT -> when(progress.uncommitted() > UNEXPLAINED_STALL * timeout, healthy);
            case CORRUPT ->
                when(own.has(Condition.CORRUPT), peers.betterThan(Condition.CORRUPT, electable));
            case DISK_LOW -> when(space.mayLeave(), healthy);
            case SLOW_DISK -> when(slow == SLOW * timeout, faster);
          };
      boolean isForced = why == Handover.STALLED && outgrowsWal(own, timeout);
      if (isForced || (!candidates.isEmpty() && !waiting.containsKey(why))) {
        waiting.put(why, why.cooldown * timeout);
        return new Leadership(Optional.of(why), peers.healthiest(candidates), 0, waiting);
      }
    }
    return new Leadership(Optional.empty(), peers.healthiest(electable), slow, waiting);
  }

  private static List<Long> when(boolean applies, List<Long> candidates) {
    return applies ? candidates : List.of();
  }

  /** Whether this leader reaches a quorum that can sync its WALs. */
  private static boolean hasQuorum(Facts own, Peers peers, RaftStatus status) {
    var supporters = peers.supporters();
    return peers.isQuorum(
        id -> id == status.id() ? !own.progress().isWalStalled() : supporters.contains(id));
  }

  /**
   * Followers commit without the leader's WAL. A new term would be worse than a short stall,
   * because this member could not serve until it has synced that term. A leader that sheds its
   * clients first lets their writes finish, if it can.
   */
  private static boolean isStalled(HealthPolicy policy, Facts own, Shedding shed) {
    var progress = own.progress();
    boolean waitsForWal =
        policy.shedsClients()
            && progress.hasStarted()
            && progress.wal() > 0
            && progress.wal() <= MAX_WITHOUT_WAL * policy.timeoutMillis();
    boolean hasShed =
        shed.reason().isPresent()
            && (progress.apply() > policy.toleratedMillis()
                || own.unsyncedBytes() > Shedding.LEAD_BYTES
                || shed.millis() > policy.timeoutMillis());
    return (progress.isWalStalled() && !waitsForWal) || progress.isApplyStalled() || hasShed;
  }

  /** Committed entries stay in memory until the WAL has them, so this needs no successor. */
  private static boolean outgrowsWal(Facts own, long timeout) {
    return own.progress().isWalStalled()
        && own.unsyncedBytes() > 2 * Shedding.LEAD_BYTES
        && own.progress().uncommitted() < timeout / 2;
  }

  /** The candidate with the fastest disk, if a quorum is much faster than this leader. */
  private static Optional<Long> fasterPeer(
      HealthPolicy policy, Facts own, Peers peers, List<Long> candidates) {
    Predicate<Pace> isFaster =
        pace ->
            Shedding.keepsUp(pace, policy)
                && pace.getWalLatencyMicros() > 0 // measured
                && pace.getWalLatencyMicros() * SLOWER_THAN_PEERS <= own.walLatencyMicros();
    boolean isSlow =
        policy.shedsClients()
            && own.progress().hasStarted()
            && own.walLatencyMicros() >= SLOW_WAL_MICROS
            && peers.quorumReports(Long.MAX_VALUE, isFaster);
    return candidates.stream()
        .filter(id -> isSlow && isFaster.test(peers.paceOf(id)))
        .min(Comparator.comparingLong(id -> peers.paceOf(id).getWalLatencyMicros()));
  }
}
