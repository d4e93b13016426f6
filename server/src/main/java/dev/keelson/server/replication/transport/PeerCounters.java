package dev.keelson.server.replication.transport;

import dev.keelson.server.support.measure.Distribution;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/** What is counted of one peer, across its connections. Any thread. */
final class PeerCounters {
  private final LongAdder sentBytes = new LongAdder();
  private final LongAdder receivedBytes = new LongAdder();
  private final LongAdder droppedMessages = new LongAdder();
  private final LongAdder disconnects = new LongAdder();
  private final Distribution roundTrips = Distribution.ofSeconds(0.0001, 2, 16);
  private volatile long roundTripNanos;

  void sent(long bytes) {
    sentBytes.add(bytes);
  }

  void received(long bytes) {
    receivedBytes.add(bytes);
  }

  void dropped(long messages) {
    droppedMessages.add(messages);
  }

  void roundTrip(long nanos) {
    roundTripNanos = nanos;
    roundTrips.record(nanos);
  }

  void disconnected() {
    disconnects.increment();
  }

  PeerStats snapshot(long peer, boolean connected, long queuedBytes, Set<DialProblem> problems) {
    return new PeerStats(
        peer,
        connected,
        roundTripNanos,
        sentBytes.sum(),
        receivedBytes.sum(),
        queuedBytes,
        droppedMessages.sum(),
        disconnects.sum(),
        roundTrips,
        problems);
  }
}
