package dev.keelson.cli.pod;

import static dev.keelson.cli.pod.Pods.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.pod.PodPlan.Step;
import dev.keelson.cli.pod.PodState.Running;
import dev.keelson.cli.pod.PodState.Unknown;
import dev.keelson.cli.pod.PodVolume.Content;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PodPlanTest {
  private static final Pods PODS = new Pods("http://store-{}.store-headless:2380");
  private static final Content EMPTY = new Content(Cluster.NONE, 0, NONE, "", List.of());
  private static final PodState SILENT = new Unknown();

  static PodSettings settings(int generation, String... more) {
    var lines = new ArrayList<>(List.of(more));
    if (lines.stream().noneMatch(line -> line.startsWith("bootstrap="))) {
      lines.add("bootstrap=true");
    }
    String replicas = new PodSettings(0, 0, lines).text("replicas");
    return new PodSettings(replicas.isEmpty() ? 3 : Integer.parseInt(replicas), generation, lines);
  }

  private static Cluster cluster(int generation) {
    return generation == NONE ? Cluster.NONE : PODS.cluster(PODS.fixedId(generation));
  }

  private static PodState waiting(int generation, int requested) {
    return new PodState.Waiting(cluster(generation), requested, 3, false, false, false);
  }

  private static Content data(int generation, int ordinal) {
    return new Content(cluster(generation), ordinal + 1, NONE, "", List.of());
  }

  private static MemberTable table(int generation, int size) {
    return new MemberTable(
        cluster(generation).id(),
        IntStream.range(0, size)
            .mapToObj(i -> new Member(i + 1, "", List.of(PODS.peerUrl(i)), List.of(), false))
            .toList());
  }

  private static PodState running(int generation) {
    return new Running(cluster(generation), table(generation, 3));
  }

  private static Step next(int ordinal, PodSettings settings, Content own, PodState... first) {
    var states = new ArrayList<>(List.of(first));
    while (states.size() < Pods.MAX_PODS) {
      states.add(SILENT);
    }
    return new PodPlan(PODS, ordinal, "", settings, own).next(states);
  }

  @Test
  void emptyClusterIsCreatedOnlyByPodZeroAndOnlyIfAllPodsReportEmptyVolumes() {
    var empty = waiting(NONE, 0);
    var states = List.of(SILENT, empty, waiting(0, 0), running(0), running(1), running(NONE));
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
  void clusterIdsAreUniqueAndRecordTheirGeneration() {
    var random = new SplittableRandom(1);
    var first = PODS.cluster(PODS.idOf(PODS.newToken(7, random)));
    var second = PODS.cluster(PODS.idOf(PODS.newToken(7, random)));
    assertThat(List.of(first.generation(), second.generation())).containsOnly(7);
    assertThat(first).isNotEqualTo(second);
    assertThat(PODS.cluster(PODS.idOf("generation-3")).generation()).isEqualTo(3);
    assertThat(new Pods("https://store-{}.store-headless:2380").cluster(first.id()))
        .isEqualTo(Cluster.NONE);
  }

  @Test
  void dataOfAFormerClusterGivesWayToTheClusterThatAddedThePod() {
    var fresh = new Running(new Cluster(42, 0), table(0, 3));
    for (int former : List.of(0, 2)) {
      assertThat(next(1, settings(0), data(former, 1), fresh, SILENT, waiting(former, 0)))
          .isEqualTo(new Step.Join(fresh.cluster(), fresh.members()));
    }
    assertThat(next(1, settings(0, "installation=new"), data(0, 1)).toString())
        .contains("pod 0 to respond");
  }

  @Test
  void dataOfAFormerInstallationNeverTakesPrecedence() {
    var former = new PodState.Waiting(cluster(2), 0, 3, true, false, false);
    assertThat(next(0, settings(0), data(0, 0), SILENT, former, former))
        .isInstanceOf(Step.Start.class);
    var installed = settings(0, "installation=new");
    var empty = waiting(NONE, 0);
    assertThat(next(2, installed, data(0, 2), empty, SILENT).toString())
        .contains("pod 1 to respond");
    assertThat(next(2, installed, data(0, 2), empty, empty))
        .isEqualTo(new Step.Start(Optional.empty(), true));
  }

  @Test
  void withoutAnInstallationIdTheBackupsAreCheckedIfPodZeroIsSilent() {
    assertThat(next(1, settings(0), data(0, 1))).isEqualTo(new Step.Start(Optional.empty(), true));
    assertThat(next(1, settings(0), data(0, 1), waiting(0, 0)))
        .isEqualTo(new Step.Start(Optional.empty(), false));
  }

  @Test
  void higherGenerationNeverReplacesTheDataOfPodZero() {
    assertThat(next(0, settings(0), data(0, 0), SILENT, running(2), running(2)).toString())
        .contains("different clusters");
    assertThat(next(1, settings(0), data(2, 1), waiting(0, 0), SILENT, waiting(2, 0)).toString())
        .contains("different clusters");
  }

  @Test
  void addedPodDoesNotStartOldDataWhilePodZeroHasTheEarlierSize() {
    var alone = new PodState.Waiting(Cluster.NONE, 0, 1, false, false, false);
    assertThat(next(1, settings(0), data(0, 1), alone).toString()).contains("new replicaCount");
  }

  @Test
  void podsPassTheirProbesUntilPodZeroHasTheTemplateOfTheRestore() {
    var agreed = waiting(0, 1);
    var outdated = new PodState.Waiting(cluster(0), 1, 3, false, true, false);
    for (var step :
        List.of(
            next(0, settings(1, "template=new"), data(0, 0), SILENT, agreed, agreed),
            next(2, settings(1), data(0, 2), outdated, agreed))) {
      assertThat(step instanceof Step.Wait wait && wait.ready()).as("%s", step).isTrue();
    }
    assertThat(next(2, settings(1), data(0, 2), agreed, agreed))
        .isEqualTo(new Step.Wait("pod 0 to perform restore 1", false));
  }

  @Test
  void preparedClusterIsDiscardedIfItsRequestOrSizeHasChanged() {
    var staged = settings(1, "source=/a");
    assertThat(new PodPlan(PODS, 0, "", staged, EMPTY).mayCommit(staged)).isTrue();
    for (var now : List.of(settings(0), settings(1), settings(1, "source=/a", "replicas=5"))) {
      assertThat(new PodPlan(PODS, 0, "", now, EMPTY).mayCommit(staged)).as("%s", now).isFalse();
    }
  }

  @Test
  void waitingPodReportsThatAnotherDoesNotRespond() {
    var empty = waiting(NONE, 0);
    assertThat(next(1, settings(0), EMPTY, SILENT).toString()).contains("pod 0 to respond");
    assertThat(next(1, settings(0), EMPTY, empty).toString()).contains("pod 0 to create");
    assertThat(next(0, settings(0), EMPTY, SILENT, empty).toString()).contains("pod 2 to respond");
  }

  @Test
  void existingStateForbidsAnEmptyCluster() {
    assertThat(next(0, new PodSettings(1, 0, List.of()), EMPTY)).isInstanceOf(Step.Wait.class);
  }

  @Test
  void podWithDataStartsWhileAllOthersAreDown() {
    assertThat(next(1, settings(0), data(0, 1))).isInstanceOf(Step.Start.class);
  }

  @Test
  void removedPodKeepsItsDataUntilItIsAddedAgain() {
    var shrunk = table(0, 4).without(4);
    assertThat(next(3, settings(0), data(0, 3), new Running(cluster(0), shrunk)))
        .isInstanceOf(Step.Wait.class);
    var grown = shrunk.with(new Member(77, "", List.of(PODS.peerUrl(3)), List.of(), true));
    assertThat(next(3, settings(0), data(0, 3), new Running(cluster(0), grown)))
        .isEqualTo(new Step.Join(cluster(0), grown));
  }

  @Test
  void restoreStartsOnlyAfterAllPodsHaveStoppedForIt() {
    var agreed = waiting(0, 1);
    assertThat(next(0, settings(1), data(0, 0), SILENT, agreed, agreed))
        .isInstanceOf(Step.Create.class);
    for (var other : List.of(SILENT, running(0), waiting(0, 0), waiting(1, 1))) {
      assertThat(next(0, settings(1), data(0, 0), SILENT, agreed, other))
          .isInstanceOf(Step.Wait.class);
    }
  }

  @Test
  void completedRestoreNeverRunsAgain() {
    for (int requested = 0; requested <= 2; requested++) {
      var stopped = waiting(2, requested);
      assertThat(next(0, settings(requested), data(2, 0), SILENT, stopped, stopped))
          .isInstanceOf(Step.Start.class);
      assertThat(next(0, settings(requested), EMPTY, SILENT, stopped, stopped))
          .isInstanceOf(Step.Wait.class);
      assertThat(next(0, settings(requested), EMPTY, SILENT, running(2), stopped))
          .isEqualTo(new Step.Join(cluster(2), table(2, 3)));
    }
  }

  @Test
  void afterARollbackOldDataStartsOnlyIfPodZeroHasNotRestored() {
    var promised = new Content(cluster(0), 2, 1, "", List.of());
    for (var first : List.of(SILENT, waiting(0, 1), waiting(1, 0))) {
      assertThat(next(1, settings(0), promised, first)).isInstanceOf(Step.Wait.class);
    }
    assertThat(next(1, settings(0), promised, running(1))).isInstanceOf(Step.Join.class);
    for (var first : List.of(waiting(0, 0), running(0))) {
      assertThat(next(1, settings(0), promised, first)).isInstanceOf(Step.Start.class);
    }
  }
}
