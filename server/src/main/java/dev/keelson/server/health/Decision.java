package dev.keelson.server.health;

import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.cluster.NotReadyReason.Code;
import java.util.Optional;
import java.util.Set;

/** How a member reacts to its own health and that of its peers, and the facts behind that. */
public record Decision(
    Set<Condition> conditions,
    Progress progress,
    Shedding shedding,
    Space space,
    Leadership leadership) {

  /** Before the first tick. */
  static final Decision NONE =
      new Decision(Set.of(), Progress.NONE, Shedding.NONE, Space.ENOUGH, Leadership.NONE);

  public boolean isShedding() {
    return shedding.reason().isPresent();
  }

  Optional<NotReadyReason> notReady() {
    if (space.isSuspended()) {
      return Optional.of(Code.DISK_FULL.with());
    }
    if (!isShedding() && conditions.contains(Condition.CANNOT_COMMIT)) {
      return Optional.of(Code.CANNOT_COMMIT.with(progress.uncommitted()));
    }
    return shedding.reason().map(Code.SHEDDING::with);
  }
}
