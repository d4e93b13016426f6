package dev.keelson.server.health;

import dev.keelson.raft.RaftStatus;
import dev.keelson.server.cluster.Member;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * Whether a member with corrupt data may stop voting for its repair (ADR 33).
 *
 * @param obstacle why it must stay; empty also while it only waits for the others to stay healthy
 * @param firstSurvey the number of the first survey that may allow it
 */
public record RepairDecision(boolean mayStart, Optional<String> obstacle, long firstSurvey) {
  /** A member that was away may be the first of several that an operator replaces in turn. */
  public static final int STABLE_SURVEYS = 30;

  static final RepairDecision NONE = new RepairDecision(false, Optional.empty(), 0);

  RepairDecision next(Facts own, Peers peers, RaftStatus status) {
    if (own.survey().isEmpty()) {
      return NONE;
    }
    var survey = own.survey().get();
    LongPredicate isIntact = id -> survey.ready().contains(id) && !peers.has(id, Condition.CORRUPT);
    var now =
        obstacle(survey)
            .or(
                () ->
                    peers.canCommitWithoutSelf(isIntact)
                        ? Optional.empty()
                        : Optional.of("the other members cannot commit without it"))
            .or(
                () ->
                    survey.table().voters().stream()
                        .filter(one -> one.id() < status.id())
                        .filter(one -> survey.corrupt().contains(one.id()))
                        .findFirst()
                        .map(one -> "member " + one.nameOrId() + " is repaired first"));
    long first = now.isPresent() ? survey.number() + STABLE_SURVEYS : firstSurvey;
    return new RepairDecision(survey.number() >= first, now, first);
  }

  /** Why the others cannot replace a member's data now. It also applies to one that is starting. */
  public static Optional<String> obstacle(Survey survey) {
    var voters = survey.table().voters();
    int needed = voters.size() / 2 + 1;
    long ready = voters.stream().map(Member::id).filter(survey.ready()::contains).count();
    if (ready < needed) {
      return Optional.of(
          "a repair requires %d other healthy voters, but found %d".formatted(needed, ready));
    }
    return survey.table().members().stream()
        .filter(one -> survey.rejoining().contains(one.id()))
        .findFirst()
        .map(one -> "member " + one.nameOrId() + " must finish its rejoin first");
  }
}
