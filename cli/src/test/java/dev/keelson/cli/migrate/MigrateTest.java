package dev.keelson.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.Run;
import dev.keelson.cli.ctl.RunningCommand;
import dev.keelson.member.testing.Etcdctl;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.MemberSpec;
import dev.keelson.member.testing.Members;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A cluster with authentication moves while a client writes and another one watches, which both
 * miss nothing.
 */
@Timeout(300)
@Tag("full")
@Tag("safety")
class MigrateTest {
  private static final int SOME = 100;
  private static final long LEASE = 0x4d2;

  @TempDir private Path folder;

  /** From one program to the other. */
  enum Way {
    THERE,
    BACK;

    Program from() {
      return this == THERE ? Program.Etcd.debian() : Members.ofThisBuild();
    }

    Program to() {
      return this == THERE ? Members.ofThisBuild() : Program.Etcd.debian();
    }

    int newMembers() {
      return this == THERE ? 3 : 1;
    }
  }

  @BeforeAll
  static void findEtcd() {
    External.needsEtcd();
    External.needsEtcdctl();
  }

  private static Map<String, String> environment(String endpoint) {
    return Map.of(
        "KEELSON_ENDPOINTS",
        endpoint,
        "ETCDCTL_DIAL_TIMEOUT",
        "60s",
        "ETCDCTL_USER",
        MovingClients.USER + ":" + MovingClients.PASSWORD);
  }

  /** Turns authentication on before. */
  private static MovingClients startClients(String endpoint) {
    var environment = Map.of("KEELSON_ENDPOINTS", endpoint);
    run("user add root:" + MovingClients.PASSWORD, environment);
    run("user grant-role root root", environment);
    run("auth enable", environment);
    return new MovingClients(endpoint);
  }

  private static void run(String line, Map<String, String> environment) {
    Run run = Run.of(line, environment);
    assertThat(run.exitCode()).as(line + ": " + run.said()).isZero();
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void clientsMissNothing(Way way) throws InterruptedException {
    try (var old = ProcessCluster.start(way.from(), 1, List.of());
        var fresh = ProcessCluster.prepare(way.to(), way.newMembers(), List.of());
        var clients = startClients(old.endpoints().getFirst())) {
      String endpoint = fresh.endpoints().getFirst();
      var environment = environment(old.endpoints().getFirst());
      clients.grant(LEASE);
      run("put leased x --lease=4d2", environment);
      run("role add reader", environment);
      clients.awaitWrites(SOME);
      String file = folder.resolve("migrate.db").toString();
      String[] migrate = {"migrate", String.join(",", fresh.endpoints()), "--snapshot=" + file};

      var first = RunningCommand.start(environment, migrate);
      first.awaitText("restore the new members");
      fresh.members().forEach(member -> restore(way, file, member.spec()));
      fresh.startAll();
      first.awaitText("behind");
      clients.awaitWrites(SOME);
      assertThat(first.stop().said()).contains("run the same command to resume");
      clients.awaitWrites(SOME);

      var last = RunningCommand.start(environment, with(migrate, "--cut-over"));
      last.awaitText("waiting until the old cluster is stopped");
      old.member(0).kill();
      last.awaitText("switch clients to the new cluster");
      clients.change(endpoint);
      clients.awaitWrites(SOME);
      Run run = last.awaitEnd();

      assertThat(run.exitCode()).as(run.said()).isZero();
      assertThat(run.said()).contains("both clusters have the same");
      clients.check();
      Run again = RunningCommand.start(environment, migrate).awaitEnd();
      assertThat(again.exitCode()).as(again.said()).isZero();
      assertThat(again.said()).contains("the cut-over is complete");
      var there = environment(endpoint);
      run("put after-the-second-run x", there);
      assertThat(Run.of("lease timetolive 4d2 --keys", there).said()).contains("keys([leased])");
      assertThat(Run.of("role list", there).said()).contains("reader\n");
    }
  }

  private static String[] with(String[] words, String more) {
    var all = new ArrayList<>(List.of(words));
    all.add(more);
    return all.toArray(String[]::new);
  }

  private static void restore(Way way, String file, MemberSpec member) {
    var words =
        new ArrayList<>(
            List.of(
                "snapshot",
                "restore",
                file,
                "--name=" + member.name(),
                "--data-dir=" + member.dataDir(),
                "--initial-cluster=" + member.initialCluster(),
                "--initial-cluster-token=" + member.token(),
                "--initial-advertise-peer-urls=" + member.peerUrl()));
    if (way == Way.THERE) {
      Run run = Run.of(words, "", Map.of());
      assertThat(run.exitCode()).as(run.said()).isZero();
    } else {
      var run = new Etcdctl(List.of("127.0.0.1:1")).run(words.toArray(String[]::new));
      assertThat(run.exitCode()).as(run.err()).isZero();
    }
  }
}
