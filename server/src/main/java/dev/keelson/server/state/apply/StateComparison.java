package dev.keelson.server.state.apply;

import dev.keelson.api.command.StateClaim;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.storage.mvcc.StateHash;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the members' states through the log (DV-hash). Each member keeps the hash of its state
 * at the same indexes, and the leader proposes its own as a claim. A member with another hash
 * proposes that as well, and then all others do. A member that differs from a majority of the
 * voters stops; the leader's claim counts no more than any other. Confined to the apply thread.
 */
public final class StateComparison {
  private static final Logger log = LoggerFactory.getLogger(StateComparison.class);

  /** Entries between two comparisons. */
  static final long INTERVAL = 1_000;

  /** Comparisons that are kept: claims arrive a round trip after their index. */
  private static final int MAX_ROUNDS = 8;

  private final long self;
  private final Supplier<MemberTable> members;
  private final Actions actions;
  private final TreeMap<Long, Round> rounds = new TreeMap<>();
  private final ComparisonMeasures measures = new ComparisonMeasures();

  /** Acts on the results of the comparison. Called on the apply thread; must not block. */
  public interface Actions {
    boolean leads();

    /**
     * Proposes a claim.
     *
     * @param asLeader only if this member leads; otherwise it may be forwarded to the leader
     */
    void claim(StateClaim claim, boolean asLeader);

    /**
     * All voters have sent claims, and no majority agrees: there is no telling which state is
     * right.
     */
    void undecided(long index);

    /**
     * This member differs from the majority. It is about to stop, and must not start on this data
     * again.
     */
    void diverged(String reason);
  }

  /** The hashes at one index. */
  private static final class Round {
    final StateHash own;
    final Map<Long, StateHash> claims = new HashMap<>();
    final Set<Long> reported = new HashSet<>();
    boolean claimed;
    boolean undecided;

    Round(StateHash own) {
      this.own = own;
    }
  }

  /**
   * Starts without earlier comparisons.
   *
   * @param self this member's id
   * @param members as of the last applied entry
   */
  public StateComparison(long self, Supplier<MemberTable> members, Actions actions) {
    this.self = self;
    this.members = members;
    this.actions = actions;
  }

  public ComparisonMeasures measures() {
    return measures;
  }

  static boolean isDue(long index) {
    return index % INTERVAL == 0;
  }

  /** Records this member's hash at an index that {@link #isDue}; empty if it is not comparable. */
  public void taken(long index, Optional<StateHash> hash) {
    if (hash.isEmpty()) {
      return;
    }
    var round = new Round(hash.get());
    rounds.put(index, round);
    if (rounds.size() > MAX_ROUNDS) {
      rounds.pollFirstEntry();
    }
    if (actions.leads()) {
      round.claimed = true;
      actions.claim(claimOf(index, round.own), true);
    }
  }

  /** A snapshot has replaced the state: earlier hashes do not belong to it. */
  public void replaced() {
    rounds.clear();
  }

  /**
   * Handles a claim from the log. It may be old, or a repetition.
   *
   * @throws DivergedException if this member's state differs from that of a majority of the voters
   */
  public void claimed(StateClaim claim) {
    var round = rounds.get(claim.getIndex());
    var hash = new StateHash(claim.getVersion(), claim.getSinceIndex(), claim.getHash());
    boolean known = members.get().find(claim.getMemberId()).isPresent();
    if (round == null || !known || !isComparable(hash, round.own)) {
      return;
    }
    round.claims.put(claim.getMemberId(), hash);
    if (round.own.equals(hash)) {
      measures.agreed(claim.getIndex());
    } else {
      measures.differed();
    }
    boolean allAgree = round.claims.values().stream().allMatch(round.own::equals);
    if (allAgree) {
      return;
    }
    if (!round.claimed) {
      round.claimed = true;
      actions.claim(claimOf(claim.getIndex(), round.own), false);
    }
    judge(claim.getIndex(), round);
  }

  private static boolean isComparable(StateHash one, StateHash other) {
    return one.version() == other.version() && one.sinceIndex() == other.sinceIndex();
  }

  private void judge(long index, Round round) {
    var votes = new HashMap<StateHash, Integer>();
    var voters = members.get().voters();
    int claims = 0;
    for (Member voter : voters) {
      var hash = round.claims.get(voter.id());
      if (hash != null) {
        claims++;
        votes.merge(hash, 1, Integer::sum);
      }
    }
    int quorum = voters.size() / 2 + 1;
    var right =
        votes.entrySet().stream()
            .filter(vote -> vote.getValue() >= quorum)
            .map(Map.Entry::getKey)
            .findFirst();
    if (right.isPresent()) {
      decided(index, round, right.get());
    } else if (claims == voters.size() && !round.undecided) {
      round.undecided = true;
      log.error("state hashes differ between members and no majority agrees index={}", index);
      actions.undecided(index);
    }
  }

  private void decided(long index, Round round, StateHash right) {
    if (!round.own.equals(right)) {
      var reason =
          "the state of member %x at index %d has the hash %x, but the majority has %x"
              .formatted(self, index, round.own.value(), right.value());
      actions.diverged(reason);
      throw new DivergedException(reason);
    }
    for (var claim : round.claims.entrySet()) {
      if (!claim.getValue().equals(right) && round.reported.add(claim.getKey())) {
        log.error(
            "member has diverged and will stop member={} index={}: keep its data; its next start"
                + " rejoins if a majority of the other members is healthy",
            Long.toHexString(claim.getKey()),
            index);
      }
    }
  }

  private StateClaim claimOf(long index, StateHash hash) {
    return StateClaim.newBuilder()
        .setMemberId(self)
        .setIndex(index)
        .setVersion(hash.version())
        .setSinceIndex(hash.sinceIndex())
        .setHash(hash.value())
        .build();
  }
}
