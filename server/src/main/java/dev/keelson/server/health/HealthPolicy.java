package dev.keelson.server.health;

import dev.keelson.raft.RaftStatus;

/**
 * Decides who may lead, who sheds clients and who suspends replication. It has no state, reads no
 * clock and performs no action.
 *
 * @param tickMillis between two decisions
 * @param electionMillis the election timeout, in whole ticks
 */
public record HealthPolicy(long tickMillis, long electionMillis, boolean shedsClients) {
  /** Shorter delays are ordinary, whatever the election timeout is. */
  private static final long MIN_TIMEOUT_MILLIS = 1_000;

  /** The unit of the policy's thresholds: the election timeout, but at least a second. */
  long timeoutMillis() {
    return Math.max(electionMillis, Math.ceilDiv(MIN_TIMEOUT_MILLIS, tickMillis) * tickMillis);
  }

  /** A member with no more lag than this keeps up. */
  long toleratedMillis() {
    return timeoutMillis() / 4;
  }

  /** The decision at a tick. The previous one carries the timers. */
  Decision decide(Decision previous, Facts own, Peers peers, RaftStatus status) {
    var space = previous.space().next(this, own, peers, status);
    var shedding = previous.shedding().next(this, own, peers, status, space);
    return new Decision(
        own.conditions(),
        own.progress(),
        shedding,
        space,
        previous.leadership().next(this, own, peers, status, shedding, space));
  }
}
