package dev.keelson.chaos.checkers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.chaos.history.Observation.Complaint;
import dev.keelson.chaos.nemesis.FaultKind;
import org.junit.jupiter.api.Test;

class ComplaintCheckerTest {
  private static final Checker CHECKER = new ComplaintChecker(FaultKind.explained());
  private static final String FAILED = "2026-01-01T00:00:00.000Z ERROR Server: member failed";

  private static Complaint complaint(int member, double since, double until, String text) {
    return new Complaint(member, Story.at(since), Story.at(until), text);
  }

  @Test
  void aMemberWithoutSpaceMayComplain() {
    var story = new Story().fault("fill-disk", "member 2", 2, 5).with(complaint(2, 1, 8, FAILED));

    assertThat(story.judgedBy(CHECKER).found()).isEmpty();
  }

  @Test
  void anotherMemberMayNot() {
    var story = new Story().fault("fill-disk", "member 2", 2, 5).with(complaint(1, 1, 8, FAILED));

    assertThat(story.judgedBy(CHECKER).found()).containsOnlyKeys("unexplained-error");
  }

  @Test
  void aFaultOfTheNetworkIsNoReason() {
    var story =
        new Story().fault("isolate-leader", "member 2", 2, 5).with(complaint(2, 1, 8, FAILED));

    assertThat(story.judgedBy(CHECKER).found()).containsOnlyKeys("unexplained-error");
  }

  @Test
  void thatSomethingTakesLongIsNoMistake() {
    String slow = "2026-01-01T00:00:00.000Z ERROR LogStall: WAL disk is stalled ms=1055";

    assertThat(new Story().with(complaint(1, 1, 8, slow)).judgedBy(CHECKER).found()).isEmpty();
  }
}
