package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.Ping;
import java.util.function.LongSupplier;

/** How this member is there for its peers. Any thread sets it, the event loop reads it. */
final class Presence {
  private volatile Ping own = Ping.getDefaultInstance();
  private volatile boolean suspended;
  private volatile LongSupplier epochMillis = () -> 0;

  /** The response to a ping of the peer that has dialled this connection. */
  Ping pong(Ping ping, FrameConnection from) {
    return own.toBuilder()
        .setStamp(ping.getStamp())
        .setReceiving(from.isReceiving())
        .setEpochMillis(epochMillis.getAsLong())
        .build();
  }

  void report(Ping now) {
    own = now;
  }

  void reportTime(LongSupplier wallClock) {
    epochMillis = wallClock;
  }

  /** Whether no peer may connect. */
  boolean isSuspended() {
    return suspended;
  }

  /** Returns whether that is new. */
  boolean suspend(boolean now) {
    boolean before = suspended;
    suspended = now;
    return before != now;
  }
}
