package dev.keelson.server.replication.exhaustive;

import static java.util.stream.Collectors.joining;

import dev.keelson.raft.Message;
import java.util.Collections;
import java.util.stream.Stream;

/**
 * The limits of an exploration. The order of events is free, and so are the loss, delay and
 * duplication of messages.
 *
 * @param limits a count for each {@link Limit}
 * @param appliesSeparately whether the store applies each batch in an event of its own
 * @param hasFixedVictims whether only member 1 can lose its store, and only member 2 fail to read
 */
record Scope(long limits, boolean appliesSeparately, boolean hasFixedVictims) {

  /** Allows one event for each mention of its kind. */
  static Scope of(Limit... events) {
    return new Scope(Stream.of(events).mapToLong(Limit::one).sum(), false, false);
  }

  Scope applyingSeparately() {
    return new Scope(limits, true, hasFixedVictims);
  }

  Scope withFixedVictims() {
    return new Scope(limits, appliesSeparately, true);
  }

  boolean exposes(long member, Limit fault) {
    return !hasFixedVictims || member == (fault == Limit.STORE_LOSS ? 1 : 2);
  }

  boolean hasRepairs() {
    return Stream.of(Limit.CORRUPTION, Limit.FAILED_READ, Limit.STORE_LOSS)
        .anyMatch(limit -> allows(limit, 0));
  }

  boolean allows(Limit limit, long spent) {
    return limit.countIn(spent) < limit.countIn(limits);
  }

  boolean allows(Event event, long spent) {
    return switch (event) {
      case Event.Acts(var action, _) -> action.limit == null || allows(action.limit, spent);
      case Event.Receives(var packet) ->
          !(packet.message() instanceof Message.TimeoutNow) || allows(Limit.ELECTION, spent);
      case Event.Fetches fetches -> !fetches.losesPower() || allows(Limit.POWER_LOSS, spent);
      case Event.WalHangs(var during) -> allows(Limit.HUNG_WAL, spent) && allows(during, spent);
    };
  }

  @Override
  public String toString() {
    String options =
        (appliesSeparately ? ", applying separately" : "")
            + (hasFixedVictims ? ", fixed victims" : "");
    return Stream.of(Limit.values())
        .flatMap(limit -> Collections.nCopies(limit.countIn(limits), limit.name()).stream())
        .collect(joining(", ", "", options));
  }
}
