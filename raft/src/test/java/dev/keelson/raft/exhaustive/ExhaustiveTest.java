package dev.keelson.raft.exhaustive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.raft.RaftNode;
import dev.keelson.raft.search.Broken;
import dev.keelson.raft.search.Exploration;
import dev.keelson.raft.simulation.RaftMutant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("safety")
class ExhaustiveTest {

  /** A core that keeps more state, or sends other messages, has another number of states. */
  @Test
  void isSafeInEveryStateWithTwoCommands() {
    assertSafe(new Scope(1, 2, 1), 21_983);
  }

  @Test
  @Tag("full")
  void isSafeInEveryStateWithTwoElections() {
    assertSafe(new Scope(2, 1, 1), 542_259);
  }

  private static void assertSafe(Scope scope, int states) {
    assertThat(Exploration.run(new CoreModel(scope, RaftNode::restore))).isEqualTo(states);
  }

  @ParameterizedTest
  @CsvSource({
    "VOTES_BEFORE_DURABLE, I1 election safety",
    "ACKNOWLEDGES_BEFORE_DURABLE, I6 durability",
    "VOTES_FOR_SHORT_LOGS, I7 leader completeness",
    "FORGETS_ITS_VOTE, I1 election safety",
    "APPLIES_UNCOMMITTED, I14",
  })
  @Tag("full")
  void findsAWayToEachMistake(RaftMutant mutant, String promise) {
    var model = new CoreModel(new Scope(2, 1, 1), mutant);

    assertThatThrownBy(() -> Exploration.run(model))
        .isInstanceOf(Broken.class)
        .hasMessageContaining(promise);
  }
}
