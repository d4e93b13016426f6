package dev.keelson.cli.doctor;

import static dev.keelson.cli.doctor.DrillCluster.soon;
import static dev.keelson.cli.doctor.RunningClients.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.PortProbe;
import dev.keelson.cli.ctl.Run;
import dev.keelson.cli.ctl.RunningCommand;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import dev.keelson.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Cuts over from an aged etcd cluster with authentication, while clients run and the operator makes
 * random mistakes. Doctor may be green only while the new cluster serves the old addresses.
 */
@Tag("full")
@Tag("safety")
@Timeout(900)
class CutOverOracleTest {
  private final Path folder;
  private final DrillCluster keelson;
  private final ProcessCluster etcd;
  private String password = "first";

  CutOverOracleTest(@TempDir Path folder) {
    External.needsEtcd();
    this.folder = folder;
    this.keelson = new DrillCluster(folder, 3);
    this.etcd = ProcessCluster.start(Program.Etcd.debian(), 3, List.of("--bcrypt-cost=4"));
  }

  static LongStream seeds() {
    return Seeds.of(CutOverOracleTest.class, 1, 3);
  }

  @AfterEach
  void close() {
    try (etcd) {
      keelson.close();
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void clientsAndPasswordsSurvive(long seed) throws Exception {
    var random = new Random(seed);
    try (var clients = new RunningClients(etcd.endpoints())) {
      follow();
      var mishaps = new ArrayList<>(List.of("old password", "new password", "force", "restart"));
      Collections.shuffle(mishaps, random);
      for (String mishap : mishaps) {
        switch (mishap) {
          case "old password" -> {
            password = "changed";
            setPassword("alice", password, etcd.endpoints().getFirst());
          }
          case "new password" ->
              setPassword(random.nextBoolean() ? "alice" : "app", "stray", keelson.endpoint(1));
          case "force" -> forceWhileOthersRun();
          default -> {
            keelson.stop(1, 2, 3);
            IntStream.rangeClosed(1, 3).forEach(this::start);
          }
        }
        assertThat(keelson.awaitFinding(ROOT.strip(), "cluster", "its data was current").level())
            .isNotEqualTo("note");
        clients.assertWorking(false);
      }
      assertThat(migrate("--dry-run").awaitEnd().said()).contains("the passwords of alice");

      var cutOver = migrate("--cut-over");
      cutOver.awaitText("waiting until the old cluster is stopped");
      etcd.member(2).kill();
      assertThat(
              Run.of("doctor --endpoints=" + String.join(",", etcd.endpoints()) + ROOT, Map.of())
                  .said())
          .contains("A migration has halted cluster");
      etcd.members().forEach(MemberProcess::kill);
      assertServed(cutOver, clients);

      int returning = 1 + random.nextInt(3);
      keelson.stop(returning);
      if (returning != 1) {
        assertThat(migrate("--cut-over").awaitEnd().said())
            .contains("is not running, so it serves no address");
      }
      etcd.member(returning - 1).start();
      soon().until(() -> PortProbe.of(etcd.endpoints().get(returning - 1)) == PortProbe.OPEN);
      start(returning);
      assertThat(keelson.awaitFinding(ROOT.strip(), "m" + returning, "cannot listen on").level())
          .isEqualTo("ACT NOW");
      Run again = migrate("--cut-over").awaitEnd();
      assertThat(again.said()).contains("the cut-over is complete, but the new member");
      assertThat(again.exitCode()).isOne();
      etcd.member(returning - 1).kill();
      assertServed(migrate("--cut-over"), clients);
    }
  }

  private void follow() throws InterruptedException {
    var follow = migrate();
    follow.awaitText("restore the new members");
    for (int member = 1; member <= 3; member++) {
      keelson.restore(member, "snapshot restore", folder.resolve("migrate.db"));
    }
    IntStream.rangeClosed(1, 3).forEach(this::start);
    follow.awaitText("behind");
    assertThat(follow.stop().exitCode()).isZero();
  }

  /** From another machine, which has no files of the migration. */
  private void forceWhileOthersRun() throws InterruptedException {
    etcd.member(0).kill();
    assertThat(
            migrate(
                    "--cut-over",
                    "--old-cluster-stopped",
                    "--snapshot=" + folder.resolve("elsewhere.db"))
                .awaitEnd()
                .said())
        .contains("the address of an old member", "--ignore-urls=http");
    etcd.startAll();
  }

  private void assertServed(RunningCommand cutOver, RunningClients clients)
      throws InterruptedException {
    Run run = cutOver.awaitEnd();
    assertThat(run.exitCode()).as(run.said()).isZero();
    for (String endpoint : etcd.endpoints()) {
      assertThat(run.said()).containsPattern("serves the old cluster's clients at .*" + endpoint);
    }
    soon().untilAsserted(() -> keelson.doctor(ROOT.strip()).assertHealthy());
    clients.assertWorking(false);
    for (String tried : List.of("first", "changed", "stray")) {
      assertThat(Run.of("get fence --user=alice:" + tried, keelson.environment()).exitCode() == 0)
          .as(tried)
          .isEqualTo(tried.equals(password));
    }
  }

  private void start(int member) {
    keelson.start(
        member,
        "--bcrypt-cost=4",
        "--takeover-client-urls=http://" + etcd.endpoints().get(member - 1));
  }

  private static void setPassword(String user, String password, String endpoint) {
    var words =
        List.of(
            "user", "passwd", user, "--interactive=false", "--endpoints=" + endpoint, ROOT.strip());
    soon()
        .untilAsserted(
            () ->
                assertThat(Run.of(words, password + "\n", Map.of()).said())
                    .contains("Password updated"));
  }

  /** Names only one old member. */
  private RunningCommand migrate(String... flags) {
    var words =
        Stream.of(
            "migrate",
            keelson.endpoint(1),
            "--endpoints=" + etcd.endpoints().getFirst(),
            "--snapshot=" + folder.resolve("migrate.db"),
            ROOT.strip());
    return RunningCommand.start(
        Map.of(), Stream.concat(words, Stream.of(flags)).toArray(String[]::new));
  }
}
