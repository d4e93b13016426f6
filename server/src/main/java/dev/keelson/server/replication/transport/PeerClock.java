package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.Ping;
import java.util.OptionalLong;

/** Estimates a peer's wall clock from its pongs. The event loop writes, any thread reads. */
final class PeerClock {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** The time in a slower pong is out of date, for example after this process was paused. */
  private static final long MAX_ROUND_TRIP_NANOS = 1_000_000_000;

  /** The peer's wall clock minus this member's monotonic clock. */
  private volatile OptionalLong offsetMillis = OptionalLong.empty();

  void update(Ping pong, long nowNanos) {
    if (pong.getEpochMillis() != 0 && nowNanos - pong.getStamp() <= MAX_ROUND_TRIP_NANOS) {
      offsetMillis = OptionalLong.of(pong.getEpochMillis() - nowNanos / NANOS_PER_MILLI);
    }
  }

  void reset() {
    offsetMillis = OptionalLong.empty();
  }

  OptionalLong at(long nowNanos) {
    var offset = offsetMillis;
    return offset.isEmpty()
        ? offset
        : OptionalLong.of(offset.getAsLong() + nowNanos / NANOS_PER_MILLI);
  }
}
