package dev.keelson.server.health;

import dev.keelson.api.peer.Ping;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * What a member reports about itself in its response to a ping.
 *
 * @param ageMillis since the ping, because the response may have waited in a socket
 * @param isSending whether a large frame from that member was arriving here at the same time
 */
public record Report(Ping pong, long ageMillis, boolean isSending) {
  public Report(Ping pong, long ageMillis) {
    this(pong, ageMillis, false);
  }

  /** Encodes this member's own state, also for releases that do not read {@link Ping.Health}. */
  static Ping encode(Set<Condition> conditions, Ping.Pace pace, List<Long> supporters) {
    var summary = Ping.Condition.WELL;
    if (conditions.contains(Condition.DISK_LOW)) {
      summary = Ping.Condition.DISK_LOW;
    } else if (conditions.stream().anyMatch(Peers.UNRELIABLE::contains)) {
      summary = Ping.Condition.LEADERLESS; // they do not rely on such a member
    }
    var health = Ping.Health.newBuilder().addAllSupporters(supporters);
    conditions.stream().sorted().map(Condition::id).forEach(health::addConditions);
    return Ping.newBuilder().setCondition(summary).setPace(pace).setHealth(health).build();
  }

  /** The lag of an older release does not distinguish its WAL from its store. */
  Set<Condition> conditions(long timeoutMillis) {
    var found = EnumSet.noneOf(Condition.class);
    if (pong.hasHealth()) {
      for (var condition : Condition.values()) {
        if (pong.getHealth().getConditionsList().contains(condition.id())) {
          found.add(condition);
        }
      }
      return found;
    }
    if (pong.getCondition() != Ping.Condition.WELL) {
      boolean isLow = pong.getCondition() == Ping.Condition.DISK_LOW;
      found.add(isLow ? Condition.DISK_LOW : Condition.NO_LEADER);
    }
    if (pong.getPace().getLagMillis() > timeoutMillis) {
      found.add(Condition.WAL_STALLED);
    }
    return found;
  }

  /** An older release is assumed to reach every voter. */
  boolean isSupportedBy(long voter) {
    return !pong.hasHealth() || pong.getHealth().getSupportersList().contains(voter);
  }
}
