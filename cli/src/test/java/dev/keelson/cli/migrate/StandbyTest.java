package dev.keelson.cli.migrate;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.cli.ctl.ModelMember;
import dev.keelson.cli.ctl.PortProbe;
import dev.keelson.cli.ctl.Run;
import dev.keelson.cli.ctl.RunningCommand;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.WatchSpec;
import dev.keelson.machine.net.ReservedPort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A new cluster that follows on the same host, and takes over the old cluster's address. */
@Tag("full")
@Tag("safety")
@Timeout(300)
class StandbyTest {
  private static final Duration LONG = Duration.ofMinutes(2);

  @TempDir private Path folder;
  private ModelMember old;
  private ModelMember fresh;

  @BeforeEach
  void restore() throws Exception {
    old = new ModelMember(folder.resolve("old")).start();
    fresh = new ModelMember(folder.resolve("new"));
    run(old, "put k before");
    run(old, "snapshot save " + folder.resolve("migrate.db"));
    assertThat(fresh.restore(folder.resolve("migrate.db")).exitCode()).isZero();
    startFresh();
  }

  private void startFresh() throws Exception {
    var _ = fresh.start("--takeover-client-urls=" + old.endpoint(), "--election-timeout=1000");
  }

  @AfterEach
  void close() {
    fresh.close();
    old.close();
  }

  private static Map<String, String> environment(ModelMember member) {
    return Map.of("KEELSON_ENDPOINTS", member.endpoint(), "ETCDCTL_DIAL_TIMEOUT", "60s");
  }

  private static String run(ModelMember member, String line) {
    Run run = Run.of(line, environment(member));
    assertThat(run.exitCode()).as("%s: %s", line, run.said()).isZero();
    return run.said();
  }

  private RunningCommand migrate(String... flags) {
    var words =
        Stream.of("migrate", fresh.endpoint(), "--snapshot=" + folder.resolve("migrate.db"));
    return RunningCommand.start(
        environment(old), Stream.concat(words, Stream.of(flags)).toArray(String[]::new));
  }

  private void followUntil(String key) throws InterruptedException {
    var follow = migrate();
    follow.awaitText("behind");
    await().atMost(LONG).until(() -> run(fresh, "get " + key).contains(key));
    assertThat(follow.stop().exitCode()).isZero();
  }

  private void assertRejectsWrites() {
    for (String write :
        List.of("put k stray", "del k", "lease grant 5", "lease revoke 1", "compaction 2")) {
      assertThat(Run.of(write, environment(fresh)).said())
          .contains("is the standby of a migration");
    }
  }

  @Test
  void standbyKeepsLeasesAndTheOldAddressFreeThroughRestarts() throws Exception {
    followUntil("k");
    try (var client = KeelsonClient.connect(old.endpoint())) {
      long lease = client.leases().grant(ofSeconds(60)).id();
      run(old, "put leased x --lease=" + Long.toHexString(lease));
      followUntil("leased");
      assertRejectsWrites();

      old.stop();
      fresh.stop();
      startFresh();

      assertRejectsWrites();
      assertThat(run(fresh, "lease timetolive " + Long.toHexString(lease)))
          .contains("remaining(60s)");
      assertThat(Run.of("downgrade enable 3.6", environment(fresh)).said())
          .contains("cannot downgrade the standby");
      assertThat(run(fresh, "du") + run(fresh, "log leased")).contains("leased");
      assertThat(PortProbe.of(old.endpoint())).isEqualTo(PortProbe.REFUSED);
    }
  }

  @Test
  void followerCopiesCompactionsSurvivesRestartsAndServesMetrics() throws Exception {
    try (var port = ReservedPort.any()) {
      var follow = migrate("--listen-metrics=127.0.0.1:" + port.number());
      follow.awaitText("behind");
      old.stop();
      var _ = old.start();
      fresh.stop();
      run(old, "put k second");
      run(old, "put k third");
      startFresh();
      await().atMost(LONG).until(() -> run(fresh, "get k").contains("third"));
      run(old, "compaction 3");

      await()
          .atMost(LONG)
          .until(() -> Run.of("get k --rev=2", environment(fresh)).said().contains("compacted"));
      assertThat(run(fresh, "get k --rev=3")).contains("second");
      await()
          .atMost(LONG)
          .untilAsserted(
              () ->
                  assertThat(scrape(port.url()))
                      .contains(
                          "keelson_migrate_revision 4\n",
                          "keelson_migrate_lag_revisions 0\n",
                          "\nkeelson_migrate_comparison_age_seconds "));
      assertThat(follow.stop().exitCode()).isZero();
    }
  }

  private static String scrape(String url) throws IOException {
    try (var body = URI.create(url + "/metrics").toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void clientKeepsItsAddressItsWatchAndItsLease() throws Exception {
    try (var client = KeelsonClient.builder().endpoints(old.endpoint()).callTimeout(LONG).build()) {
      var seen = new CopyOnWriteArrayList<Long>();
      var watcher =
          client.watches().listen(WatchSpec.key("k"), changes -> seen.add(changes.revision()));
      var lease = client.leases().keep(LONG);
      long first = client.kv().put("k", "old");
      var cutOver = migrate("--cut-over");
      cutOver.awaitText("waiting until the old cluster is stopped");
      assertRejectsWrites();
      assertThat(cutOver.said()).doesNotContain("switch clients");

      old.stop();

      assertThat(cutOver.awaitEnd().said()).contains("switch clients", "have the same 1 keys");
      assertThat(client.kv().get("k")).isPresent();
      long second = client.kv().put("k", "new");
      await().atMost(LONG).until(() -> seen.equals(List.of(first, second)));
      assertThat(run(fresh, "lease list")).contains("%016x".formatted(lease.id()));
      watcher.close();
    }
    fresh.stop();
    startFresh();
    assertThat(run(old, "get k")).contains("new");
    assertThat(migrate().awaitEnd().said())
        .contains("the cut-over is complete")
        .doesNotContain("can be stopped");
    fresh.stop();
    assertThat(migrate().awaitEnd().said()).contains("belongs to a completed migration");
  }

  @Test
  void standbyConfirmsNoLeaseLockOrLeader() throws Exception {
    String lease = run(old, "lease grant 600").split(" ", -1)[1];
    run(old, "put leader/1 x --lease=" + lease);
    followUntil("leader/1");

    String refusal = "confirms no lease, lock or leader";
    assertThat(Run.of("lease keep-alive --once " + lease, environment(fresh)).said())
        .contains(refusal);
    assertThat(
            Run.of(List.of("txn"), "version(\"leader/1\") = \"1\"\n\n\n\n", environment(fresh))
                .said())
        .contains(refusal);
    for (String call : List.of("leader", "observe")) {
      var request =
          HttpRequest.newBuilder(URI.create(fresh.endpoint() + "/v3/election/" + call))
              .POST(HttpRequest.BodyPublishers.ofString("{\"name\":\"bGVhZGVy\"}"))
              .build();
      try (var http = HttpClient.newHttpClient();
          var lines = http.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
        assertThat(lines.findFirst().orElseThrow()).contains(refusal);
      }
    }
  }

  @Test
  void quotasAndTheOwnPasswordAreCompared() throws Exception {
    followUntil("k");
    run(old, "quota set /a/ --keys=5");
    assertThat(migrate("--dry-run").awaitEnd().said()).containsPattern("problem: .*quota /a/");
    assertThat(migrate("--cut-over").awaitEnd().said()).containsPattern("Error: .*quota /a/");
    run(fresh, "quota set /a/ --keys=5");
    for (var member : List.of(old, fresh)) {
      run(member, "user add root:" + (member.equals(old) ? "current" : "revoked"));
      run(member, "user grant-role root root");
      run(member, "auth enable");
    }
    String[] flags = {
      "--cut-over", "--user=root:current", "--dest-user=root:revoked", "--stop-timeout=1s"
    };
    assertThat(migrate(flags).awaitEnd().said())
        .containsSubsequence("passwords of root", "copied the last revision");
    // The timeout has canceled the cut-over, and the same command resumes it.
    assertThat(migrate(flags).awaitEnd().said()).contains("copied the last revision");
  }

  /** Otherwise, a JWT that the old cluster has revoked would be valid again. */
  @Test
  void copiedPasswordsAlsoRaiseTheAuthRevision() throws Exception {
    followUntil("k");
    run(fresh, "user add alice:first");
    run(old, "user add alice:first");
    run(old, "user delete alice");
    run(old, "user add alice:second");

    assertThat(migrate("--cut-over", "--stop-timeout=1s").awaitEnd().said())
        .containsSubsequence("passwords may have changed", "passwords of alice");

    assertThat(run(fresh, "auth status")).isEqualTo(run(old, "auth status"));
  }

  @Test
  void failedStopCommandReturnsToTheOldCluster() throws Exception {
    Run failed = migrate("--cut-over", "--stop-command=exit 3").awaitEnd();

    assertThat(failed.said()).contains("failed with exit code 3", "accepts writes again");
    assertThat(failed.exitCode()).isOne();
    run(old, "put k after");
    assertRejectsWrites();
  }

  @Test
  void stopCommandEndsWithTheCutOver() throws Exception {
    Path pid = folder.resolve("pid");
    var cutOver =
        migrate(
            "--cut-over",
            "--stop-command=sleep 600 & echo $! >%1$s.new; mv %1$s.new %1$s; wait".formatted(pid));
    await().atMost(LONG).until(() -> Files.exists(pid));
    var child = ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
    assertThat(migrate().awaitEnd().said()).contains("another migrate is running");

    assertThat(cutOver.stop().said()).contains("accepts writes again");

    // Without an init process, a killed child remains as a zombie, which has no command.
    await().atMost(LONG).until(() -> child.info().command().isEmpty());
    run(old, "put k after");
  }

  @Test
  void releasedStandbyAcceptsWritesButTakesNoAddress() throws Exception {
    followUntil("k");
    old.stop();

    assertThat(migrate("--release").awaitEnd().said()).contains("no longer a standby");

    run(fresh, "put k own");
    assertThat(migrate("--cut-over", "--old-cluster-stopped").awaitEnd().said())
        .contains("cannot be promoted");
    assertThat(PortProbe.of(old.endpoint())).isEqualTo(PortProbe.REFUSED);
  }

  @Test
  void lostOldClusterNeedsTheOperatorsWord() throws Exception {
    followUntil("k");
    assertThat(migrate("--cut-over", "--old-cluster-stopped").awaitEnd().said())
        .contains("a process still listens at");
    String reversed = "migrate " + old.endpoint() + " --snapshot=" + folder.resolve("reversed.db");
    assertThat(Run.of(reversed, environment(fresh)).said())
        .contains("--endpoints names the standby");
    old.stop();

    Run forced = migrate("--cut-over", "--old-cluster-stopped").awaitEnd();

    assertThat(forced.said()).contains("after revision 2 are lost", "switch clients");
    run(old, "put k after");
    assertThat(run(fresh, "get k")).contains("after");
  }
}
