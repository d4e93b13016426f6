package dev.keelson.server.replication.exhaustive;

import static dev.keelson.server.replication.exhaustive.Departure.ACKNOWLEDGES_WITHOUT_STORE;
import static dev.keelson.server.replication.exhaustive.Departure.APPLIES_AHEAD_OF_WAL;
import static dev.keelson.server.replication.exhaustive.Departure.CHANGE_WAITS_FOR_WAL;
import static dev.keelson.server.replication.exhaustive.Departure.FORWARD_IS_REFUSED;
import static dev.keelson.server.replication.exhaustive.Departure.LEADS_WITH_LONGEST_LOG;
import static dev.keelson.server.replication.exhaustive.Departure.POWER_FAILS_AFTER_SWITCH;
import static dev.keelson.server.replication.exhaustive.Departure.POWER_FAILS_BEFORE_SWITCH;
import static dev.keelson.server.replication.exhaustive.Departure.PUT_IS_IN_REPLACEMENT;
import static dev.keelson.server.replication.exhaustive.Departure.PUT_IS_RESENT;
import static dev.keelson.server.replication.exhaustive.Departure.PUT_MAY_BE_IN_SNAPSHOT;
import static dev.keelson.server.replication.exhaustive.Departure.PUT_WAITS_FOR_STORE;
import static dev.keelson.server.replication.exhaustive.Departure.READ_OUTLASTS_TERM;
import static dev.keelson.server.replication.exhaustive.Departure.READ_WAITS_FOR_REPAIR;
import static dev.keelson.server.replication.exhaustive.Departure.REPLACEMENT_IS_AHEAD;
import static dev.keelson.server.replication.exhaustive.Departure.REPLACEMENT_IS_AHEAD_OF_CORE;
import static dev.keelson.server.replication.exhaustive.Departure.REPLACEMENT_IS_BEHIND;
import static dev.keelson.server.replication.exhaustive.Departure.REPLACEMENT_IS_REJECTED;
import static dev.keelson.server.replication.exhaustive.Departure.REPLACEMENT_WAITS_FOR_WAL;
import static dev.keelson.server.replication.exhaustive.Departure.SNAPSHOT_REPAIRS_STORE;
import static dev.keelson.server.replication.exhaustive.Departure.STARTS_WITH_LONGEST_LOG;
import static dev.keelson.server.replication.exhaustive.Departure.START_ADOPTS_LATER_STORE;
import static dev.keelson.server.replication.exhaustive.Departure.START_FINISHES_INSTALLATION;
import static dev.keelson.server.replication.exhaustive.Departure.START_KEEPS_LONGER_WAL;
import static dev.keelson.server.replication.exhaustive.Departure.START_REJECTS_STORE;
import static dev.keelson.server.replication.exhaustive.Departure.STORE_REPLACES_WAL;
import static dev.keelson.server.replication.exhaustive.Departure.VOTES_WITHOUT_STORE;
import static dev.keelson.server.replication.exhaustive.Limit.COMPACTION;
import static dev.keelson.server.replication.exhaustive.Limit.CORRUPTION;
import static dev.keelson.server.replication.exhaustive.Limit.ELECTION;
import static dev.keelson.server.replication.exhaustive.Limit.FAILED_READ;
import static dev.keelson.server.replication.exhaustive.Limit.HUNG_WAL;
import static dev.keelson.server.replication.exhaustive.Limit.POWER_LOSS;
import static dev.keelson.server.replication.exhaustive.Limit.PUT;
import static dev.keelson.server.replication.exhaustive.Limit.READ;
import static dev.keelson.server.replication.exhaustive.Limit.REMOVAL;
import static dev.keelson.server.replication.exhaustive.Limit.STEP_DOWN;
import static dev.keelson.server.replication.exhaustive.Limit.STORE_LOSS;
import static dev.keelson.server.replication.exhaustive.Limit.TRANSFER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.keelson.raft.search.Broken;
import dev.keelson.raft.search.Exploration;
import dev.keelson.server.replication.replica.ReplicaLoop;
import dev.keelson.testing.Tier;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

@Tag("safety")
@Tag("full")
class ExhaustiveReplicaTest {
  private static final Logger LOG =
      (Logger) LoggerFactory.getLogger(ReplicaLoop.class.getPackageName());

  /** Each replay of a member would log its elections again. */
  @BeforeAll
  static void silenceReplicas() {
    LOG.setLevel(Level.OFF);
  }

  @AfterAll
  static void restoreLogLevel() {
    LOG.setLevel(null);
  }

  static Stream<Arguments> scopes() {
    var small = Stream.concat(smallScopes(), smallRepairs());
    return Tier.isExtended()
        ? Stream.of(small, largeScopes(), largeRepairs()).flatMap(each -> each)
        : small;
  }

  private static Stream<Arguments> smallScopes() {
    return Stream.of(
        scope(Scope.of(PUT, ELECTION), 18_794, PUT_IS_RESENT),
        scope(Scope.of(PUT, ELECTION, STEP_DOWN), 56_597, PUT_IS_RESENT, FORWARD_IS_REFUSED),
        scope(Scope.of(PUT, ELECTION, TRANSFER), 107_127, PUT_IS_RESENT, FORWARD_IS_REFUSED),
        scope(Scope.of(PUT, ELECTION, COMPACTION), 96_910, PUT_MAY_BE_IN_SNAPSHOT),
        scope(Scope.of(PUT, ELECTION).applyingSeparately(), 149_233, PUT_WAITS_FOR_STORE),
        scope(Scope.of(PUT, HUNG_WAL, POWER_LOSS), 4_500, APPLIES_AHEAD_OF_WAL, STORE_REPLACES_WAL),
        scope(
            Scope.of(PUT, COMPACTION, HUNG_WAL, POWER_LOSS).applyingSeparately(),
            50_612,
            STORE_REPLACES_WAL,
            START_FINISHES_INSTALLATION),
        scope(Scope.of(REMOVAL, HUNG_WAL, POWER_LOSS), 4_529, CHANGE_WAITS_FOR_WAL),
        scope(Scope.of(READ, ELECTION), 55_857, READ_OUTLASTS_TERM));
  }

  private static Stream<Arguments> largeScopes() {
    return Stream.of(
        scope(
            Scope.of(PUT, ELECTION, HUNG_WAL, POWER_LOSS),
            3_077_653,
            PUT_IS_RESENT,
            STORE_REPLACES_WAL),
        scope(Scope.of(PUT, READ, ELECTION), 4_756_888, READ_OUTLASTS_TERM),
        scope(
            Scope.of(PUT, ELECTION, COMPACTION).applyingSeparately(),
            686_913,
            PUT_MAY_BE_IN_SNAPSHOT,
            PUT_WAITS_FOR_STORE),
        scope(Scope.of(PUT, ELECTION, REMOVAL), 543_961, PUT_IS_RESENT),
        scope(
            Scope.of(ELECTION, REMOVAL, HUNG_WAL, POWER_LOSS),
            1_024_341,
            CHANGE_WAITS_FOR_WAL,
            STORE_REPLACES_WAL));
  }

  private static Stream<Arguments> smallRepairs() {
    return Stream.of(
        scope(
            Scope.of(PUT, ELECTION, FAILED_READ),
            260_858,
            VOTES_WITHOUT_STORE,
            ACKNOWLEDGES_WITHOUT_STORE,
            PUT_IS_IN_REPLACEMENT,
            REPLACEMENT_IS_BEHIND,
            REPLACEMENT_IS_AHEAD,
            REPLACEMENT_IS_AHEAD_OF_CORE,
            REPLACEMENT_WAITS_FOR_WAL),
        scope(Scope.of(PUT, READ, FAILED_READ), 59_616, READ_WAITS_FOR_REPAIR),
        scope(
            Scope.of(PUT, COMPACTION, FAILED_READ),
            2_368,
            REPLACEMENT_IS_REJECTED,
            SNAPSHOT_REPAIRS_STORE),
        scope(
            Scope.of(PUT, POWER_LOSS, CORRUPTION).applyingSeparately(),
            68_701,
            REPLACEMENT_IS_BEHIND,
            REPLACEMENT_IS_AHEAD),
        scope(
            Scope.of(PUT, HUNG_WAL, POWER_LOSS, FAILED_READ).applyingSeparately(),
            338_709,
            POWER_FAILS_BEFORE_SWITCH,
            POWER_FAILS_AFTER_SWITCH,
            STORE_REPLACES_WAL),
        scope(
            Scope.of(REMOVAL, HUNG_WAL, POWER_LOSS, FAILED_READ),
            58_895,
            CHANGE_WAITS_FOR_WAL,
            REPLACEMENT_IS_AHEAD),
        scope(
            Scope.of(PUT, STORE_LOSS, STORE_LOSS),
            4_639,
            START_KEEPS_LONGER_WAL,
            START_ADOPTS_LATER_STORE,
            STARTS_WITH_LONGEST_LOG),
        scope(
            Scope.of(PUT, COMPACTION, POWER_LOSS, STORE_LOSS),
            26_353,
            START_REJECTS_STORE,
            POWER_FAILS_BEFORE_SWITCH),
        scope(
            Scope.of(PUT, ELECTION, FAILED_READ, STORE_LOSS).withFixedVictims(),
            698_439,
            LEADS_WITH_LONGEST_LOG));
  }

  private static Stream<Arguments> largeRepairs() {
    return Stream.of(
        scope(Scope.of(PUT, ELECTION, FAILED_READ, STORE_LOSS), 4_760_965, LEADS_WITH_LONGEST_LOG),
        scope(
            Scope.of(PUT, ELECTION, COMPACTION, FAILED_READ),
            1_261_848,
            PUT_MAY_BE_IN_SNAPSHOT,
            SNAPSHOT_REPAIRS_STORE),
        scope(Scope.of(READ, ELECTION, FAILED_READ), 622_749, READ_WAITS_FOR_REPAIR),
        scope(Scope.of(ELECTION, ELECTION, STORE_LOSS), 293_708, START_ADOPTS_LATER_STORE));
  }

  private static Arguments scope(Scope scope, int states, Departure... departures) {
    return arguments(scope, states, List.of(departures));
  }

  /** A replica that keeps more state, or sends other messages, has another number of states. */
  @ParameterizedTest(name = "{0}")
  @MethodSource("scopes")
  @Timeout(600)
  void isSafeInEveryState(Scope scope, int states, List<Departure> departures) {
    var model = new ReplicaModel(scope, Mutant.NONE);

    int visited = Exploration.run(model);

    assertThat(model.reached()).containsAll(departures);
    assertThat(visited).as("states").isEqualTo(states);
  }

  static Stream<Arguments> mutants() {
    return Stream.of(
        arguments(Mutant.RESENDS_TO_EACH_NEW_LEADER, Scope.of(PUT, ELECTION), "I16", 10),
        arguments(
            Mutant.RESENDS_ON_COMMIT, Scope.of(PUT, ELECTION).applyingSeparately(), "I16", 12),
        arguments(Mutant.APPENDS_LATE_FORWARDS, Scope.of(PUT, ELECTION, STEP_DOWN), "I16", 11),
        arguments(Mutant.RESENDS_AFTER_A_SNAPSHOT, Scope.of(PUT, ELECTION, COMPACTION), "I16", 15),
        arguments(Mutant.COUNTS_ITS_UNSYNCED_ENTRIES, Scope.of(PUT, HUNG_WAL, POWER_LOSS), "I6", 3),
        arguments(
            Mutant.COUNTS_ITSELF_AFTER_REMOVAL, Scope.of(REMOVAL, HUNG_WAL, POWER_LOSS), "I6", 3),
        arguments(Mutant.READS_BEFORE_A_COMMIT, Scope.of(PUT, READ, ELECTION), "I17", 9),
        arguments(Mutant.EMPTIES_ITS_WAL, Scope.of(PUT, STORE_LOSS, STORE_LOSS), "I6", 5),
        arguments(Mutant.READS_FROM_A_STOPPED_STORE, Scope.of(PUT, READ, FAILED_READ), "I17", 8));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mutants")
  void findsThePlantedBug(Mutant mutant, Scope scope, String invariant, int steps) {
    var model = new ReplicaModel(scope, mutant);

    assertThatThrownBy(() -> Exploration.run(model))
        .isInstanceOf(Broken.class)
        .hasMessageContaining("\n" + invariant + ": ")
        .message()
        .hasLineCount(steps + 1);
  }
}
