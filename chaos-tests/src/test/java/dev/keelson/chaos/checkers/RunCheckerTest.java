package dev.keelson.chaos.checkers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.chaos.history.Item;
import dev.keelson.chaos.nemesis.FaultKind;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A run whose leader should have changed and did not is not valid. */
class RunCheckerTest {
  private static final Checker CHECKER = new RunChecker(3, 1, FaultKind.explained());

  private static List<String> gapsAfter(String kind, String target, long termAfterwards) {
    return gapsAfter(kind, target, termAfterwards, 0.9);
  }

  private static List<String> gapsAfter(
      String kind, String target, long termAfterwards, double waiting) {
    return new Story()
        .machine(0, 20, waiting)
        .write(1, 2)
        .with(new Item.Mark(Item.Moment.FAULTS_STARTED, Story.at(2)))
        .fault("pause-follower", "member 1", 3, 5)
        .fault(kind, target, 10, 14)
        .with(new Item.Mark(Item.Moment.HEALED, Story.at(14)))
        .write(15, termAfterwards)
        .judgedBy(CHECKER)
        .gaps();
  }

  @Test
  void aKilledLeaderIsFollowedByAnother() {
    assertThat(gapsAfter("kill-leader", "members [0]", 3)).noneMatch(gap -> gap.contains("leader"));
  }

  @Test
  void oneFaultThatTakesTheOfficeIsEnoughToWantAnotherLeader() {
    assertThat(gapsAfter("kill-leader", "members [0]", 2))
        .contains("the leader never changed despite kill-leader");
  }

  @Test
  void aFollowersFaultMovesNobody() {
    assertThat(gapsAfter("kill-follower", "members [1]", 2))
        .noneMatch(gap -> gap.contains("leader"));
  }

  @Test
  void whoIsCutOffLeadsUntilTheOthersHadTimeToElect() {
    assertThat(gapsAfter("isolate-leader", "member 0", 2, 0.01))
        .contains("the leader never changed despite isolate-leader");
    assertThat(gapsAfter("isolate-leader", "member 0", 2, 0.9))
        .noneMatch(gap -> gap.contains("leader"));
  }
}
