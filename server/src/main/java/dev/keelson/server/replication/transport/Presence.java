package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.Ping;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** How this member is there for its peers. Any thread sets it, the event loop reads it. */
final class Presence {
  private volatile Ping.Condition condition = Ping.Condition.CONDITION_UNSPECIFIED;
  private volatile Ping.@Nullable Pace pace;
  private volatile boolean aside;
  private volatile LongSupplier epochMillis = () -> 0;

  /** The response to a ping. */
  Ping pong(Ping ping) {
    var pong = ping.toBuilder().setCondition(condition).setEpochMillis(epochMillis.getAsLong());
    var known = pace;
    return (known == null ? pong : pong.setPace(known)).build();
  }

  void paceIs(Ping.Pace now) {
    pace = now;
  }

  void reportTime(LongSupplier wallClock) {
    epochMillis = wallClock;
  }

  void conditionIs(Ping.Condition now) {
    condition = now;
  }

  /** Whether no peer may connect. */
  boolean isAside() {
    return aside;
  }

  /** Returns whether that is new. */
  boolean standAside(boolean now) {
    boolean before = aside;
    aside = now;
    return before != now;
  }
}
