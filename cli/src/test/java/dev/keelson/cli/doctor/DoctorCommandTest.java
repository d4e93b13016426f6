package dev.keelson.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.cli.ctl.Alarms;
import dev.keelson.cli.ctl.Pasted;
import dev.keelson.cli.ctl.Run;
import dev.keelson.cli.ctl.TestMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a command finds; how it is judged is in {@code DiagnosisTest}. */
@Timeout(300)
@Tag("full")
class DoctorCommandTest {
  @TempDir private Path scratch;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRunningMemberTellsOfItself(boolean secured) throws Exception {
    try (var member = secured ? TestMember.startSecured(scratch) : TestMember.start(scratch)) {
      Run found = Run.of(secured ? "doctor --json" : "doctor -w json", member.environment());

      // A busy machine may have a slow disk, which is no more than a warning.
      assertThat(found.exitCode()).as(found.said()).isLessThan(2);
      assertThat(found.said())
          .startsWith("{\"findings\":[")
          .doesNotContain("does not serve its metrics");
      if (!secured) {
        followAdviceForAnAlarm(member);
      }
    }
  }

  private void followAdviceForAnAlarm(TestMember member) {
    Alarms.raise(member.endpoint());
    var shell = Pasted.typing(scratch, member.environment());
    String said = shell.type("doctor");

    assertThat(shell.follow(said, "endpoint hashkv")).contains(member.endpoint());
    shell.follow(said, "alarm disarm");
    assertThat(shell.type("put k v")).isEqualTo("OK\n");
  }

  /** The commands of the guide for a way back, in their order. */
  @Test
  @Tag("UP-mixed")
  void aDowngradeIsToldUntilItIsGivenUp() {
    try (var member = TestMember.start(scratch)) {
      var environment = member.environment();
      // A cluster that has just begun does not know its version yet.
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> Run.of("downgrade validate 3.6", environment).exitCode() == 0);

      assertThat(Run.of("downgrade enable 3.6", environment).said())
          .isEqualTo("Downgrade enable success, cluster version 3.7\n");
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> Run.of("endpoint status", environment).said().contains(", 3.7.1, 3.6.0, "));
      var advice =
          DoctorReport.of("", environment)
              .about("cluster", "downgrade to version 3.6.0 in progress");
      assertThat(Pasted.typing(scratch, environment).follow(advice.advice(), "downgrade cancel"))
          .isEqualTo("Downgrade cancel success, cluster version 3.6\n");
      assertThat(Run.of("doctor", environment).said()).doesNotContain("downgrade");
      followRefusalDuringADowngrade(Pasted.typing(scratch, environment));
    }
  }

  private static void followRefusalDuringADowngrade(Pasted shell) {
    String quota = "quota set /a/ --keys=1";
    DrillCluster.soon().until(() -> shell.type("downgrade enable 3.6").contains("success"));

    shell.follow(shell.type(quota), "downgrade cancel");

    DrillCluster.soon().untilAsserted(() -> shell.succeed("keelson " + quota + shell.flags()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"doctor", "recover"})
  void fileIsNotMistakenForCorruptData(String command) throws IOException {
    Path file = Files.createFile(scratch.resolve("snapshot.db"));

    assertThat(Run.of(command + " " + file, Map.of()).said())
        .contains(file + " is not a directory")
        .doesNotContain("repair");
  }

  @Test
  void aDirectoryWithoutAMemberIsNamedWithWhatIsMissing() {
    Path none = scratch.resolve("none");

    Run found = Run.of("doctor " + none, Map.of());

    assertThat(found.exitCode()).isEqualTo(2);
    assertThat(found.said()).startsWith("ACT NOW  " + none + " does not exist\n");
    assertThat(Run.of("doctor " + scratch, Map.of()).said())
        .contains("ACT NOW  " + scratch + " contains no member data: the file MEMBER");
  }
}
