package dev.keelson.cli.pod;

import static dev.keelson.cli.pod.PodPlanTest.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.server.backup.SavedTimeline;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestoreRulesTest {
  private static final Pods PODS = new Pods("http://store-{}.store-headless:2380");
  private static final String LOCATION = "s3://bucket/store";
  private static final String OTHER = "source=s3://bucket/other";

  private static Cluster cluster(int generation) {
    return PODS.cluster(PODS.fixedId(generation));
  }

  private static SavedTimeline timeline(String id, String parent, long clusterId, String folder) {
    return new SavedTimeline(
        id,
        Optional.of(parent).filter(text -> !text.isEmpty()),
        clusterId,
        folder,
        "line " + id,
        false);
  }

  private static OwnBackups backups(SavedTimeline... timelines) {
    return new OwnBackups(PODS, LOCATION, List.of(timelines));
  }

  @Test
  void anotherSourceNeedsConfirmationAfterAllVolumesWereLost() throws IOException {
    var backups = backups(timeline("a", "", cluster(1).id(), ""));
    assertThatThrownBy(() -> backups.source(settings(2, OTHER), Cluster.NONE))
        .hasMessageContaining("left over");
    assertThat(backups.source(settings(2, OTHER, "confirm=2"), Cluster.NONE).path())
        .isEqualTo("s3://bucket/other");
    assertThat(backups.source(settings(2), Cluster.NONE).timeline()).contains("a");
  }

  @Test
  void aRepeatedDrillIsToldHowToGetItsSource() {
    var backups = backups(timeline("a", "", cluster(1).id(), ""));
    assertThatThrownBy(() -> backups.source(settings(1, OTHER), Cluster.NONE))
        .hasMessageContaining(
            "To restore s3://bucket/other instead, set backup.location to an empty")
        .hasMessageContaining(
            "To restore the backups in " + LOCATION + ", set restore.generation=2");
  }

  @Test
  void newestFolderOfTheReleasedChartIsRestored() throws IOException {
    var backups = backups(timeline("b", "", 0, "restore-2"), timeline("a", "", 0, ""));
    assertThatThrownBy(backups::requireNone).hasMessageContaining("restore.generation=3");
    assertThat(backups.source(settings(3), Cluster.NONE).timeline()).contains("b");
  }

  @Test
  void timelineThatMayBeADrillIsNotChosenAfterAllVolumesWereLost() {
    var first = timeline("a", "", cluster(0).id(), "");
    long elsewhere = new Pods("http://copy-{}:2380").fixedId(1);
    for (long id : List.of(cluster(0).id(), cluster(1).id(), elsewhere)) {
      var backups = backups(first, timeline("b", "a", id, ""));
      assertThatThrownBy(() -> backups.source(settings(2), Cluster.NONE))
          .hasMessageContainingAll("restore.timeline", "line a", "line b");
      assertThatThrownBy(backups::requireNone).hasMessageContainingAll("line a", "line b");
    }
  }

  @Test
  void backupsWithoutReadableChangeFilesSupersedeNoCluster() throws IOException {
    var cluster = PODS.cluster(PODS.fixedId(0) + (1L << 32));
    var backups =
        backups(
            new SavedTimeline("a", Optional.empty(), 0, "", "", true),
            timeline("b", "", cluster.id(), ""));
    backups.requireNotSuperseded(cluster);
    assertThat(backups.source(settings(1), cluster).timeline()).contains("b");
  }

  @Test
  void rollbackNeverStartsARestore() throws IOException {
    var gate = new RestoreGate(settings(1, OTHER, "rollback=true"), settings(0));
    assertThatThrownBy(() -> gate.startsRestore(cluster(0))).hasMessageContaining("has not run");
    assertThat(gate.startsRestore(cluster(1))).isFalse();
  }

  @Test
  void rollbackToOtherRestoreValuesFailsIfTheClusterIsUnknown() throws IOException {
    for (int applied = 0; applied <= 2; applied++) {
      var gate = new RestoreGate(settings(1, OTHER, "rollback=true"), settings(applied));
      assertThatThrownBy(() -> gate.startsRestore(Cluster.NONE)).hasMessageContaining("no pod");
    }
    var same = new RestoreGate(settings(1, OTHER, "rollback=true"), settings(1, OTHER));
    assertThat(same.startsRestore(Cluster.NONE)).isFalse();
  }

  @Test
  void keptSourceNeedsConfirmationNextToANewValue() throws IOException {
    String time = "restore-flag=--time=2026-01-01T00:00:00Z";
    var applied = settings(1, OTHER);
    assertThatThrownBy(
            () -> new RestoreGate(settings(2, OTHER, time), applied).startsRestore(cluster(1)))
        .hasMessageContaining("left over");
    for (var wanted : List.of(settings(2, time), settings(2, OTHER, time, "confirm=2"))) {
      assertThat(new RestoreGate(wanted, applied).startsRestore(cluster(1))).isTrue();
    }
    var backups = backups(timeline("a", "", cluster(1).id(), ""));
    assertThatThrownBy(() -> backups.source(settings(2, OTHER, time), Cluster.NONE))
        .hasMessageContaining("left over");
  }

  @Test
  void stoppedClusterShrinksOnlyIfItKeepsItsDataOrAMajority() {
    PodState old = new PodState.Waiting(cluster(0), 1, 5, false, false, false);
    PodState empty = new PodState.Waiting(Cluster.NONE, 1, 5, false, false, false);
    PodState restored = new PodState.Waiting(cluster(1), 1, 5, false, false, false);
    PodState silent = new PodState.Unknown();
    var gate = new RestoreGate(settings(0, "rollback=true"), settings(1, "replicas=5"));
    assertThat(gate.mayShrinkAfterCancelling(List.of(old, old, silent, empty, silent))).isTrue();
    assertThat(gate.mayShrinkAfterCancelling(List.of(old, old, old, old, old))).isTrue();
    assertThat(gate.mayShrinkAfterCancelling(List.of(old, old, empty, old, old))).isFalse();
    for (var first : List.of(empty, restored, silent)) {
      assertThat(gate.mayShrinkAfterCancelling(List.of(first, old, old, empty, empty))).isFalse();
    }
  }

  @Test
  void restoreAddsNoLearnersToTheClusterThatItReplaces() {
    var gate = new RestoreGate(settings(1, "replicas=5"), settings(0));
    assertThat(gate.replicas(true)).isEqualTo(3);
    assertThat(gate.replicas(false)).isEqualTo(5);
  }

  @Test
  void rollbackFailsWhileThePodsJoinTheRestoredCluster() throws IOException {
    var gate = new RestoreGate(settings(0, "rollback=true"), settings(1));
    assertThatThrownBy(() -> gate.requireAcceptable(cluster(1), false))
        .hasMessageContaining("already replaced the data");
    gate.requireAcceptable(cluster(1), true);
  }
}
