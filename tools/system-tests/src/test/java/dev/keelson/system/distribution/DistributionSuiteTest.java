package dev.keelson.system.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.bench.suite.Generator;
import dev.keelson.bench.suite.Store;
import dev.keelson.bench.suite.SuiteException;
import dev.keelson.bench.suite.SuiteSession;
import dev.keelson.bench.suite.Workspace;
import dev.keelson.cli.KeelsonProcess;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.Members;
import dev.keelson.member.testing.Program;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code keelson bench suite} with real members of both stores. */
@Timeout(300)
@Tag("extended")
class DistributionSuiteTest {
  private static final String LAUNCHER = Members.launcher().toString();

  @Test
  void keelsonIsComparedWithEtcd(@TempDir Path directory) throws Exception {
    External.needsEtcd();
    var java = Map.of("KEELSON_JAVA_HOME", System.getProperty("java.home"));
    var command =
        List.of(
            LAUNCHER,
            "bench",
            "suite",
            "--peer=" + External.ETCD,
            "--loads=put,leader-killed",
            "--rounds=1",
            "--seconds=1",
            "--out=found");

    try (var suite = KeelsonProcess.start(directory, java, command)) {
      assertThat(suite.awaitExit()).as(String.join("\n", suite.lines())).isZero();
      assertThat(suite.lines())
          .anyMatch(line -> line.matches("puts +etcd +[0-9,]+ .*"))
          .anyMatch(line -> line.matches(" +Keelson +[0-9,]+ .*"))
          .anyMatch(line -> line.matches("failover time, p99 of 2 kills, ms: [0-9,]+ / [0-9,]+"));
    }

    assertThat(directory.resolve("found/results.json")).isNotEmptyFile();
    assertThat(Files.readString(directory.resolve("found/results.html")))
        .contains("Keelson compared with etcd");
    assertThat(directory.resolve("found/results.md")).content().contains("## Failover");
  }

  @Test
  void onlyAMeasuredLoadCanFailTheRun(@TempDir Path directory) throws Exception {
    Generator failing =
        arguments -> {
          boolean isWarmUp = arguments.get(arguments.indexOf("--warmup") + 1).equals("0");
          throw new SuiteException(isWarmUp ? "no response yet" : "the measurement failed");
        };
    var request = new SuiteSession.Request(List.of("put"), 1, List.of("--warm"));
    String javaHome = Store.quoted(System.getProperty("java.home"));
    var store =
        Store.keelson("KEELSON_JAVA_HOME=" + javaHome + " " + Store.quoted(LAUNCHER) + " server");
    var log = new StringWriter();

    try (var workspace = Workspace.under(directory)) {
      var session = new SuiteSession(failing, workspace, new PrintWriter(log));
      assertThatThrownBy(() -> session.run(request, store, 1, (_, _) -> {}))
          .hasMessageContaining("the measurement failed");
    }

    // Without a load the JIT compilers are idle, which must not end a JVM's warm-up of 30 steps.
    assertThat(log.toString().lines())
        .filteredOn(line -> line.contains("warm-up failed: no response yet"))
        .hasSizeGreaterThanOrEqualTo(Program.Keelson.nativeProgram().isPresent() ? 1 : 30);
  }

  @Test
  @Tag("extended")
  @Timeout(900)
  void optionalLoadsRunAtASmallSize(@TempDir Path directory) throws Exception {
    var java = Map.of("KEELSON_JAVA_HOME", System.getProperty("java.home"));
    for (String loads :
        List.of("put-tls,get-tls", "disk-lost", "quorum-lost", "snapshots", "commands")) {
      var command =
          List.of(
              LAUNCHER,
              "bench",
              "suite",
              "--loads=" + loads,
              "--keys=1000",
              "--rounds=1",
              "--seconds=1",
              "--out=" + loads);
      try (var suite = KeelsonProcess.start(directory, java, command)) {
        assertThat(suite.awaitExit()).as(String.join("\n", suite.lines())).isZero();
      }
      assertThat(directory.resolve(loads + "/results.md")).content().contains("| Measurement |");
    }
  }
}
