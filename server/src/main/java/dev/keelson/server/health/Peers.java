package dev.keelson.server.health;

import static java.util.Objects.requireNonNull;

import dev.keelson.api.peer.Ping.Pace;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.raft.quorum.JointConfig;
import dev.keelson.raft.quorum.Vote;
import dev.keelson.raft.quorum.VoteResult;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The other voters according to their reports, and the majorities that they can form. */
final class Peers {
  /** A member with one of these may not acknowledge the next entry, or may leave soon. */
  static final Set<Condition> UNRELIABLE =
      Set.of(
          Condition.DISK_LOW,
          Condition.JOINING,
          Condition.NO_LEADER,
          Condition.LOG_BEHIND,
          Condition.CANNOT_COMMIT,
          Condition.WAL_STALLED);

  private static final int MAX_AGE_TIMEOUTS = 3;

  private final long self;
  private final JointConfig quorum;
  private final long timeoutMillis;
  private final Map<Long, Report> reports = new TreeMap<>();
  private final Map<Long, Set<Condition>> conditions = new TreeMap<>();

  Peers(long self, Configuration configuration, Map<Long, Report> all, long timeoutMillis) {
    this.self = self;
    this.quorum = JointConfig.of(configuration);
    this.timeoutMillis = timeoutMillis;
    all.forEach(
        (id, report) -> {
          if (id != self
              && configuration.isVoter(id)
              && report.ageMillis() <= MAX_AGE_TIMEOUTS * timeoutMillis) {
            reports.put(id, report);
            conditions.put(id, report.conditions(timeoutMillis));
          }
        });
  }

  boolean isQuorum(LongPredicate counts) {
    return quorum.result(id -> counts.test(id) ? Vote.YES : Vote.NO) == VoteResult.WON;
  }

  /** False for a peer without a report. */
  boolean has(long peer, Condition condition) {
    return conditionsOf(peer).contains(condition);
  }

  /** All zero for a peer without a report, and for a release before 0.3.0. */
  Pace paceOf(long peer) {
    var report = reports.get(peer);
    return report == null ? Pace.getDefaultInstance() : report.pong().getPace();
  }

  /** The highest commit index that a peer has reported; -1 if none reports one. */
  long commitIndex() {
    return reports.values().stream()
        .filter(report -> report.pong().hasPace())
        .mapToLong(report -> report.pong().getPace().getCommitIndex())
        .max()
        .orElse(-1);
  }

  /**
   * Whether a quorum can sync, and a voter that has the committed entries is receiving a large
   * frame from this member.
   */
  boolean isAnyReceiving() {
    var supporters = supporters();
    return isQuorum(id -> id == self || supporters.contains(id))
        && supporters.stream()
            .anyMatch(
                id ->
                    requireNonNull(reports.get(id)).pong().getReceiving()
                        && !has(id, Condition.LOG_BEHIND));
  }

  /** Whether a large frame from the peer is arriving here. */
  boolean isSending(long peer) {
    var report = reports.get(peer);
    return report != null && report.isSending();
  }

  /** Whether a quorum without this member has reported such a pace within this time. */
  boolean quorumReports(long maxAgeMillis, Predicate<Pace> fits) {
    return !reports.isEmpty()
        && isQuorum(
            id -> {
              var report = reports.get(id);
              return report != null
                  && report.ageMillis() <= maxAgeMillis
                  && report.pong().hasPace()
                  && fits.test(report.pong().getPace());
            });
  }

  /** The peers that have responded to the last ping, once a second, and can sync their WALs. */
  List<Long> supporters() {
    return reports.entrySet().stream()
        .filter(peer -> peer.getValue().ageMillis() <= timeoutMillis * 7 / 4)
        .map(Map.Entry::getKey)
        .filter(id -> !has(id, Condition.WAL_STALLED))
        .toList();
  }

  /**
   * Whether the others can commit without this member, also under a new leader whose store is
   * current.
   */
  boolean canCommitWithoutSelf() {
    LongPredicate counts =
        id -> reports.containsKey(id) && Collections.disjoint(conditionsOf(id), UNRELIABLE);
    return reports.keySet().stream()
        .filter(id -> counts.test(id) && !has(id, Condition.STORE_BEHIND))
        .anyMatch(id -> canBeElected(id, counts));
  }

  /**
   * The peers that could win an election. A voter that this member cannot reach counts if the
   * candidate can.
   */
  List<Long> electable(boolean selfSyncs) {
    LongPredicate votes = id -> id == self ? selfSyncs : !has(id, Condition.WAL_STALLED);
    return supporters().stream().filter(id -> canBeElected(id, votes)).toList();
  }

  private boolean canBeElected(long candidate, LongPredicate votes) {
    var report = reports.get(candidate);
    return report != null
        && isQuorum(id -> id == candidate || (report.isSupportedBy(id) && votes.test(id)));
  }

  /** The candidates whose worst condition is the mildest. */
  List<Long> healthiest(List<Long> candidates) {
    return Stream.of(Condition.values())
        .map(condition -> betterThan(condition, candidates))
        .filter(better -> !better.isEmpty())
        .findFirst()
        .orElse(candidates);
  }

  /** The candidates that have only milder conditions than this one. */
  List<Long> betterThan(Condition limit, List<Long> candidates) {
    return candidates.stream()
        .filter(id -> conditionsOf(id).stream().allMatch(one -> one.compareTo(limit) < 0))
        .toList();
  }

  private Set<Condition> conditionsOf(long peer) {
    return conditions.getOrDefault(peer, Set.of());
  }
}
