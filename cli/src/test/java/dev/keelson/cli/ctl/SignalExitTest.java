package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.KeelsonProcess;
import dev.keelson.member.testing.Members;
import dev.keelson.member.testing.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A command that a signal stops before its job is done exits with 128 plus the signal. */
@EnabledOnOs(OS.LINUX)
@Tag("full")
@Tag("safety")
class SignalExitTest {
  private static final int HUP = 1;
  private static final int INT = 2;
  private static final int TERM = 15;

  @TempDir private Path directory;
  private TestMember member;

  @BeforeEach
  void startMember() {
    member = TestMember.start(directory.resolve("data"));
  }

  @AfterEach
  void stopMember() {
    member.close();
  }

  @Test
  void aCanceledCutOverFailsAndAPauseSucceeds() throws Exception {
    run("put k v");
    try (var fresh = ProcessCluster.prepare(Members.ofThisBuild(), 1, List.of())) {
      var spec = fresh.member(0).spec();
      Path file = directory.resolve("migrate.db");
      String migrate = "migrate " + spec.endpoint() + " --snapshot=" + file;
      assertThat(
              stop(migrate + " --cut-over --command-timeout=15s", "waiting for the new", TERM)
                  .exitCode())
          .isEqualTo(143);
      run(
          "snapshot restore %s --name=%s --data-dir=%s --initial-cluster=%s"
                  .formatted(file, spec.name(), spec.dataDir(), spec.initialCluster())
              + " --initial-advertise-peer-urls="
              + spec.peerUrl());
      fresh.startAll();

      assertThat(stop(migrate, "behind", INT).exitCode()).isZero();
      for (int signal : List.of(HUP, INT, TERM)) {
        Run canceled = stop(migrate + " --cut-over", "until the old cluster is stopped", signal);

        assertThat(canceled.exitCode()).as(canceled.said()).isEqualTo(128 + signal);
        assertThat(canceled.said())
            .contains("accepts writes again", "Error: the cut-over was canceled");
        run("put k " + signal);
      }
    }
  }

  @Test
  void importAndUndoReportHowToResume() throws Exception {
    String keys =
        IntStream.range(0, 5_000)
            .mapToObj("{\"key\":\"k/%d\",\"flags\":0,\"value\":\"\"}"::formatted)
            .collect(Collectors.joining(",", "[", "]"));
    String load = "import --yes " + Files.writeString(directory.resolve("keys.json"), keys);
    for (String line : List.of(load, "undo k/ --to=1 --prune --yes")) {
      Run stopped = stop(line + " --batch-size=1", "If this is interrupted", TERM);

      assertThat(stopped.exitCode()).as(stopped.said()).isEqualTo(143);
      assertThat(stopped.said()).contains("To resume:", "Error:");
      run(load);
    }
  }

  @Test
  void locksAndElectionsAreReleased() throws Exception {
    Files.writeString(directory.resolve("job"), "trap 'exit 0' TERM; echo started; read line");

    assertThat(stop("lock l sh job", "started", TERM).exitCode()).isEqualTo(143);
    assertThat(stop("lock l", "l/", INT).exitCode()).isEqualTo(130);
    assertThat(stop("elect l proposal", "proposal", HUP).exitCode()).isEqualTo(129);
    assertThat(Run.of("get l/ --prefix", member.environment()).said()).isEmpty();
  }

  private void run(String line) {
    Run run = Run.of(line, member.environment());
    assertThat(run.exitCode()).as(line + ": " + run.said()).isZero();
  }

  /** Sends the signal when the command has printed the text. */
  private Run stop(String line, String text, int signal) throws IOException, InterruptedException {
    // The tests may have inherited ignored signals from a background job.
    var command = new ArrayList<>(List.of("env", "--default-signal"));
    command.addAll(KeelsonProcess.command(line.split(" ")));
    try (var process = KeelsonProcess.start(directory, member.environment(), command)) {
      var _ = process.awaitLine(text);
      String kill = "kill -" + signal + " " + process.pid();
      assertThat(new ProcessBuilder("sh", "-c", kill).start().waitFor()).isZero();
      return new Run(process.awaitExit(), process.logText());
    }
  }
}
