package dev.keelson.cli.pod;

import static dev.keelson.cli.pod.Pods.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.pod.PodPlan.Step;
import dev.keelson.cli.pod.PodState.Running;
import dev.keelson.cli.pod.PodState.Unknown;
import dev.keelson.cli.pod.PodState.Waiting;
import dev.keelson.cli.pod.PodVolume.Content;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PodPlanTest {
  private static final Pods PODS = new Pods("http://store-{}.store-headless:2380");
  private static final Content EMPTY = new Content(NONE, 0, NONE);
  private static final PodState SILENT = new Unknown();

  private static PodSettings settings(int generation) {
    return new PodSettings(3, generation, true, "", List.of());
  }

  private static Content data(int generation, int ordinal) {
    return new Content(generation, ordinal + 1, NONE);
  }

  private static MemberTable table(int generation, int size) {
    return new MemberTable(
        PODS.clusterId(generation),
        IntStream.range(0, size)
            .mapToObj(i -> new Member(i + 1, "", List.of(PODS.peerUrl(i)), List.of(), false))
            .toList());
  }

  private static PodState running(int generation) {
    return new Running(generation, table(generation, 3));
  }

  private static Step next(int ordinal, PodSettings settings, Content own, PodState... first) {
    var states = new ArrayList<>(List.of(first));
    while (states.size() < Pods.MAX_PODS) {
      states.add(SILENT);
    }
    return new PodPlan(PODS, ordinal, settings, own, states).next();
  }

  @Test
  void emptyClusterIsCreatedOnlyByPodZeroAndOnlyIfAllPodsReportEmptyVolumes() {
    var empty = new Waiting(NONE, 0);
    var states = List.of(SILENT, empty, new Waiting(0, 0), running(0), running(1), running(NONE));
    for (var one : states) {
      for (var two : states) {
        for (var surplus : states) {
          boolean allEmpty =
              one.equals(empty) && two.equals(empty) && List.of(empty, SILENT).contains(surplus);
          assertThat(next(0, settings(0), EMPTY, SILENT, one, two, surplus) instanceof Step.Create)
              .as("%s, %s, %s", one, two, surplus)
              .isEqualTo(allEmpty);
          assertThat(next(1, settings(0), EMPTY, one, SILENT, two, surplus))
              .isNotInstanceOfAny(Step.Create.class, Step.Start.class);
        }
      }
    }
  }

  @Test
  void waitingPodReportsThatAnotherDoesNotRespond() {
    var empty = new Waiting(NONE, 0);
    assertThat(next(1, settings(0), EMPTY, SILENT).toString()).contains("pod 0 to respond");
    assertThat(next(1, settings(0), EMPTY, empty).toString()).contains("pod 0 to create");
    assertThat(next(0, settings(0), EMPTY, SILENT, empty).toString()).contains("pod 2 to respond");
  }

  @Test
  void existingStateForbidsAnEmptyCluster() {
    assertThat(next(0, new PodSettings(1, 0, false, "", List.of()), EMPTY))
        .isInstanceOf(Step.Wait.class);
  }

  @Test
  void podWithDataStartsWhileAllOthersAreDown() {
    assertThat(next(1, settings(0), data(0, 1))).isInstanceOf(Step.Start.class);
  }

  @Test
  void removedPodKeepsItsDataUntilItIsAddedAgain() {
    var shrunk = table(0, 4).without(4);
    assertThat(next(3, settings(0), data(0, 3), new Running(0, shrunk)))
        .isInstanceOf(Step.Wait.class);
    var grown = shrunk.with(new Member(77, "", List.of(PODS.peerUrl(3)), List.of(), true));
    assertThat(next(3, settings(0), data(0, 3), new Running(0, grown)))
        .isEqualTo(new Step.Join(0, grown));
  }

  @Test
  void restoreStartsOnlyAfterAllPodsHaveStoppedForIt() {
    var agreed = new Waiting(0, 1);
    assertThat(next(0, settings(1), data(0, 0), SILENT, agreed, agreed))
        .isInstanceOf(Step.Create.class);
    for (var other : List.of(SILENT, running(0), new Waiting(0, 0), new Waiting(1, 1))) {
      assertThat(next(0, settings(1), data(0, 0), SILENT, agreed, other))
          .isInstanceOf(Step.Wait.class);
    }
  }

  @Test
  void completedRestoreNeverRunsAgain() {
    for (int requested = 0; requested <= 2; requested++) {
      var stopped = new Waiting(2, requested);
      assertThat(next(0, settings(requested), data(2, 0), SILENT, stopped, stopped))
          .isInstanceOf(Step.Start.class);
      assertThat(next(0, settings(requested), EMPTY, SILENT, stopped, stopped))
          .isInstanceOf(Step.Wait.class);
      assertThat(next(0, settings(requested), EMPTY, SILENT, running(2), stopped))
          .isEqualTo(new Step.Join(2, table(2, 3)));
    }
  }

  @Test
  void afterARollbackOldDataStartsOnlyIfPodZeroHasNotRestored() {
    var promised = new Content(0, 2, 1);
    for (var first : List.of(SILENT, new Waiting(0, 1), new Waiting(1, 0))) {
      assertThat(next(1, settings(0), promised, first)).isInstanceOf(Step.Wait.class);
    }
    assertThat(next(1, settings(0), promised, running(1))).isInstanceOf(Step.Join.class);
    for (var first : List.of(new Waiting(0, 0), running(0))) {
      assertThat(next(1, settings(0), promised, first)).isInstanceOf(Step.Start.class);
    }
  }
}
