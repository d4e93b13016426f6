package dev.keelson.cli.pod;

import static dev.keelson.cli.pod.FakeStatefulSet.settings;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The orders of events that real pods cannot be made to follow. Authentication is enabled. */
@Timeout(900)
@EnabledOnOs(OS.LINUX)
@Tag("full")
@Tag("safety")
class PodProcessTest {
  private static final String ONE = settings(1, 0);
  private static final String THREE = settings(3, 0);

  @TempDir private Path directory;
  private FakeStatefulSet set;

  @BeforeEach
  void install() throws IOException {
    set = new FakeStatefulSet(directory);
    set.hook("before", THREE, "0s", 0);
    set.apply(THREE);
    set.start(0, 1, 2);
    set.awaitHealthy(THREE);
    set.put("first");
  }

  @AfterEach
  void uninstall() {
    set.close();
  }

  @Test
  void interruptedScaleDownIsRolledBackOverTheOldVolumes() throws IOException {
    set.hook("before", ONE, "2m", 0);
    set.restartAfterExit(1, 2);
    set.pod(2).awaitLine("waiting for helm upgrade to add this pod");
    set.put("second");

    set.hook("before", THREE, "2m", 0);
    set.awaitHealthy(THREE);
    assertThat(set.keys()).containsExactly("first", "second");
    assertThat(directory.resolve("volume-2/member.lost")).isDirectory();
  }

  @Test
  void podWithACorruptMemberFileRepairsItself() throws IOException {
    set.stop(1);
    Files.writeString(directory.resolve("volume-1/member/MEMBER"), "garbage");
    set.start(1);

    set.pod(1).awaitLine("this member has rejoined as a voter");
    set.awaitHealthy(THREE);
    assertThat(set.keys()).containsExactly("first");
    assertThat(directory.resolve("volume-1/member.lost/CORRUPT")).exists();
  }

  @Test
  void emptyPodWaitsForTheOthersAndScaleDownIsRefused() throws IOException {
    set.stop(0, 1, 2);
    set.deleteVolume(0);
    set.start(0);
    set.pod(0).awaitLine("waiting for pod 1 to respond");
    assertThat(set.hook("before", ONE, "0s", 1)).contains("refusing to scale from 3 to 1");
    assertThat(set.hook("before", THREE, "0s", 0)).contains("Warning");

    set.start(1, 2);
    set.awaitHealthy(THREE);
    assertThat(set.keys()).containsExactly("first");
  }

  @Test
  void survivorOfALostMajorityIsRestoredAndAnUpgradeEnablesAuthentication() throws IOException {
    set.disableAuth();
    assertThat(set.hook("check", THREE, "0s", 1)).contains("authentication is disabled");

    // A member without a quorum still shows that a rollback would start a restore.
    set.stop(1, 2);
    set.usePassword("");
    String rollback = settings(3, 1, "rollback=true");
    assertThat(set.hook("before", rollback, "0s", 1)).contains("which has not run");
    set.usePassword(FakeStatefulSet.PASSWORD);
    set.start(1, 2);
    set.hook("after", THREE, "2m", 0);

    set.stop(0, 1, 2);
    assertThat(set.hook("before", rollback, "0s", 1)).contains("no pod confirms");
    set.deleteVolume(1);
    set.deleteVolume(2);
    String restored = settings(3, 1, "source=" + directory.resolve("volume-0"));
    set.apply(restored);
    set.start(0, 1, 2);
    set.awaitHealthy(restored);
    assertThat(set.keys()).containsExactly("first");
  }

  @Test
  void failedRestoreIsRolledBackAndCompletedRestoreNeverRepeats() throws IOException {
    Path snapshot = directory.resolve("snapshot.db");
    set.saveSnapshot(snapshot);
    set.put("mistake");

    String failing = settings(5, 1, "source=" + directory.resolve("missing.db"));
    set.hook("before", failing, "1m", 0);
    set.apply(failing);
    set.start(3, 4);
    set.restartAfterExit(0, 1, 2);
    set.pod(0).awaitLine("failed to restore from");
    assertThat(set.hook("before", settings(3, 0, "rollback=true"), "1m", 0))
        .contains("cancelled restore 1");
    set.stop(3, 4);
    set.apply(THREE);
    set.awaitHealthy(THREE);
    assertThat(set.keys()).containsExactly("first", "mistake");

    String restored = settings(3, 1, "source=" + snapshot);
    set.hook("before", restored, "1m", 0);
    set.apply(restored);
    set.restartAfterExit(0, 1, 2);
    set.awaitHealthy(restored);
    set.put("newer");

    // The second attempt finds the learners that the first has added.
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(set.hook("before", settings(5, 0, "rollback=true"), "1m", 0))
          .contains("its data stays");
    }
    set.hook("before", restored, "1m", 0);

    set.stop(0, 1, 2);
    set.deleteVolume(0);
    set.start(0, 1, 2);
    set.awaitHealthy(restored);
    assertThat(set.keys()).containsExactly("first", "newer");
    assertThat(set.hook("before", settings(3, 1, "source=/other.db"), "1m", 1))
        .contains("set restore.generation=2");

    set.stop(0, 1, 2);
    for (int ordinal = 0; ordinal < 3; ordinal++) {
      set.deleteVolume(ordinal);
    }
    set.start(0, 1, 2);
    set.pod(0).awaitLine("set restore.generation=2, and remove restore.from");
    assertThat(set.hook("before", settings(3, 2, "source=" + snapshot), "0s", 1))
        .contains("left over from an earlier restore");

    // The password in the backups is lost too.
    set.stop(0, 1, 2);
    set.usePassword("another");
    String chosen = settings(3, 2, "confirm=2", "restore-flag=--history=" + restoredTimeline());
    set.apply(chosen);
    set.start(0, 1, 2);
    set.awaitHealthy(chosen);
    assertThat(set.keys()).containsExactly("first", "newer");
  }

  @Test
  void repeatedRestoreRaisesTheRevisionAndNeedsTheOperatorAfterATotalLoss() throws IOException {
    Path snapshot = directory.resolve("snapshot.db");
    set.saveSnapshot(snapshot);
    set.stop(1, 2);
    IntFunction<String> restore =
        generation ->
            settings(
                    1,
                    generation,
                    "source=" + snapshot,
                    "confirm=" + generation,
                    "restore-flag=--bump-revision=1000000",
                    "restore-flag=--mark-compacted")
                .replace("bootstrap=true", "bootstrap=false");
    for (int generation = 1; generation <= 4; generation++) {
      set.stop(0);
      // The second restore has only the old data, the third only the backups, and the last neither.
      if (generation % 2 == 0) {
        Files.move(directory.resolve("backups"), directory.resolve("lost" + generation));
      }
      if (generation >= 3) {
        set.deleteVolume(0);
      }
      set.apply(restore.apply(Math.min(generation, 3)));
      set.start(0);
      if (generation == 4) {
        set.pod(0).awaitLine("set restore.generation=4 and restore.confirm=4");
        set.apply(restore.apply(4));
      }
      set.awaitHealthy(restore.apply(generation));
      set.pod(0).awaitLine("backup written");
      assertThat(set.revision() / 1_000_000)
          .as(set.pod(0)::logText)
          .isEqualTo(generation == 4 ? 1 : generation);
    }
    assertThat(set.pod(0).logText()).contains("does not show which later revisions were issued");
  }

  private String restoredTimeline() throws IOException {
    var pods = new Pods(set.peerTemplate());
    return OwnBackups.read(pods, directory.resolve("backups").toString()).timelines().stream()
        .filter(timeline -> pods.cluster(timeline.clusterId()).generation() == 1)
        .findFirst()
        .orElseThrow()
        .id();
  }
}
