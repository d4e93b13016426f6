package dev.keelson.system.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.cli.ctl.Run;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.member.testing.Etcdctl;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.Members;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import dev.keelson.member.testing.TestProcess;
import dev.keelson.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Moves from etcd to Keelson and back, while clients keep their endpoints. The operator compacts,
 * and kills members and {@code migrate} at random points.
 */
@Tag("full")
@Tag("safety")
@Timeout(900)
class MigrationOracleTest {
  private static final String WAITING = "waiting until the old cluster is stopped";
  private static final int MAX_ATTEMPTS = 5;

  private final List<TestProcess> commands = new ArrayList<>();
  @TempDir private Path folder;
  private final Random random = new Random(0);

  static LongStream seeds() {
    return Seeds.of(MigrationOracleTest.class, 1, 3);
  }

  @AfterEach
  void killCommands() {
    commands.forEach(TestProcess::close);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void historyIsThatOfOneStore(long seed) {
    External.needsEtcd();
    External.needsEtcdctl();
    random.setSeed(seed);
    try (var etcd = ProcessCluster.start(Program.Etcd.debian(), 3, List.of());
        var keelson = ProcessCluster.prepare(Members.ofThisBuild(), 3, List.of());
        var clients = new MovingClients(etcd.endpoints(), seed)) {
      follow(clients, etcd, keelson);
      // On a busy machine, the first request for a new JVM's metrics can time out.
      assertThat(
              await()
                  .atMost(Duration.ofMinutes(2))
                  .until(() -> doctor(keelson), said -> !said.contains("run doctor again")))
          .contains("is the standby");
      cutOver(clients, etcd, keelson);
      await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(
              () ->
                  assertThat(doctor(keelson))
                      .doesNotContain("ACT NOW", "standby", "does not listen"));
      clients.awaitLocks(3);
      clients.readCompacted();
      clients.stopShortLeases();
      List<Long> keelsonIds =
          ask(
              keelson,
              client -> client.cluster().members().stream().map(member -> member.id()).toList());
      for (int attempt = 1; ; attempt++) {
        try (var back = ProcessCluster.prepare(Program.Etcd.debian(), 1, List.of())) {
          if (moveBack(clients, keelson, back, etcd.endpoints())) {
            clients.awaitLocks(3);
            clients.readCompacted();
            clients.check(keelsonIds);
            return;
          }
          assertThat(attempt).as(commands.getLast().logTail()).isLessThan(MAX_ATTEMPTS);
        }
      }
    }
  }

  private void follow(MovingClients clients, ProcessCluster etcd, ProcessCluster keelson) {
    var migrate = migrate(etcd, keelson);
    migrate.awaitLine("restore the new members");
    for (int i = 0; i < 3; i++) {
      var member = keelson.member(i);
      member.respecify(
          member.spec().withFlags("--takeover-client-urls=http://" + etcd.endpoints().get(i)));
      Run restore = Run.of(restoreArguments(keelson, member), "", Map.of());
      assertThat(restore.exitCode()).as(restore.said()).isZero();
    }
    keelson.startAll();
    migrate.awaitLine("is a copy of revision");
    clients.startLocksAndLeases();
    var mishaps = new ArrayList<>(List.of("migrate", "etcd", "keelson"));
    Collections.shuffle(mishaps, random);
    for (String victim : mishaps) {
      clients.awaitLocks(1 + random.nextInt(5));
      clients.compact(ask(keelson, client -> client.kv().run(Get.key("any")).revision()));
      if (victim.equals("migrate")) {
        migrate.kill();
        clients.awaitLocks(random.nextInt(15));
        migrate = migrate(etcd, keelson);
        migrate.awaitLine("is a copy of revision");
      } else {
        restartOne(clients, victim.equals("etcd") ? etcd : keelson);
      }
    }
    assertThat(migrate.isAlive()).as(migrate.logTail()).isTrue();
    migrate.kill();
  }

  private static String doctor(ProcessCluster cluster) {
    return Run.of("doctor --endpoints=" + String.join(",", cluster.endpoints()), Map.of()).said();
  }

  private void restartOne(MovingClients clients, ProcessCluster cluster) {
    cluster.member(random.nextInt(3)).kill();
    clients.noteRestart();
    cluster.startAll();
  }

  private void cutOver(MovingClients clients, ProcessCluster etcd, ProcessCluster keelson) {
    var migrate = migrate(etcd, keelson, "--cut-over");
    migrate.awaitLine(random.nextBoolean() ? "no differences" : WAITING);
    LockSupport.parkNanos(random.nextLong(200_000_000));
    migrate.kill();
    migrate = migrate(etcd, keelson, "--cut-over");
    migrate.awaitLine(WAITING);
    int killedAt = random.nextInt(4);
    for (int i = 0; i < 3; i++) {
      assertThat(migrate.logText()).doesNotContain("switch clients");
      if (i == killedAt) {
        migrate.kill();
      }
      etcd.member(i).kill();
      clients.noteRestart();
      LockSupport.parkNanos(random.nextLong(1_000_000_000));
    }
    boolean losesNewMember = random.nextBoolean();
    if (losesNewMember) {
      keelson.member(random.nextInt(3)).kill();
      clients.noteRestart();
    }
    String[] flags = {"--cut-over"};
    if (killedAt < 3) {
      var refused = migrate(etcd, keelson, "--cut-over");
      assertThat(refused.awaitExit()).as(refused.logTail()).isOne();
      assertThat(refused.logText()).contains("add --old-cluster-stopped");
      flags = new String[] {"--cut-over", "--old-cluster-stopped"};
      migrate = migrate(etcd, keelson, flags);
    }
    // A command that was not killed may have checked the addresses before the member was lost.
    if (losesNewMember && (killedAt < 3 || migrate.awaitExit() != 0)) {
      assertThat(migrate.awaitExit()).as(migrate.logTail()).isOne();
      assertThat(migrate.logText())
          .containsPattern("the cut-over is complete, but .* is not running");
      keelson.startAll();
      migrate = migrate(etcd, keelson, flags);
    }
    assertThat(migrate.awaitExit()).as(migrate.logTail()).isZero();
    keelson.startAll();
  }

  /** Returns false if the operator must start over, because a lease has expired in etcd. */
  private boolean moveBack(
      MovingClients clients, ProcessCluster keelson, ProcessCluster back, List<String> endpoints) {
    var migrate = migrate(keelson, back, "--cut-over");
    migrate.awaitLine("restore the new members");
    var member = back.member(0);
    var restore =
        new Etcdctl(back.endpoints()).run(restoreArguments(back, member).toArray(String[]::new));
    assertThat(restore.exitCode()).as(restore.err()).isZero();
    if (random.nextBoolean()) {
      restartOne(clients, keelson);
      await().atMost(Duration.ofMinutes(1)).until(() -> keelson.leader().isPresent());
    }
    back.startAll();
    await()
        .atMost(Duration.ofMinutes(3))
        .until(() -> !migrate.isAlive() || migrate.logText().contains(WAITING));
    if (!migrate.isAlive()) {
      assertThat(migrate.logText()).containsPattern("[Ll]ease.* expire");
      return false;
    }
    keelson.members().forEach(random.nextBoolean() ? MemberProcess::stop : MemberProcess::kill);
    clients.noteRestart();
    assertThat(migrate.awaitExit()).as(migrate.logTail()).isZero();
    member.kill();
    String urls = endpoints.stream().collect(Collectors.joining(",http://", ",http://", ""));
    member.respecify(
        member.spec().withFlags("--listen-client-urls=http://" + member.endpoint() + urls));
    back.startAll();
    return true;
  }

  private static <T> T ask(ProcessCluster cluster, Function<KeelsonClient, T> question) {
    try (var client =
        KeelsonClient.builder()
            .endpoints(cluster.endpoints())
            .callTimeout(Duration.ofMinutes(1))
            .build()) {
      return question.apply(client);
    }
  }

  private static Path snapshotFor(ProcessCluster target) {
    return target.scratch().resolve("migrate.db");
  }

  private static List<String> restoreArguments(ProcessCluster target, MemberProcess member) {
    var spec = member.spec();
    return List.of(
        "snapshot",
        "restore",
        snapshotFor(target).toString(),
        "--name=" + spec.name(),
        "--data-dir=" + spec.dataDir(),
        "--initial-cluster=" + spec.initialCluster(),
        "--initial-cluster-token=" + spec.token(),
        "--initial-advertise-peer-urls=" + spec.peerUrl());
  }

  private TestProcess migrate(ProcessCluster source, ProcessCluster target, String... flags) {
    var command = new ArrayList<>(Members.ofThisBuild().java());
    command.addAll(
        List.of(
            "migrate",
            String.join(",", target.endpoints()),
            "--endpoints=" + String.join(",", source.endpoints()),
            "--snapshot=" + snapshotFor(target)));
    command.addAll(List.of(flags));
    var process =
        new TestProcess(command, Map.of(), folder.resolve("migrate-" + commands.size() + ".log"));
    commands.add(process);
    process.start();
    return process;
  }
}
