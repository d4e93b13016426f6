package dev.keelson.cli.doctor;

import static dev.keelson.cli.doctor.DrillCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.Run;
import dev.keelson.cli.ctl.RunningCommand;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** An application with a password, a watch and fencing tokens, which is never restarted. */
final class RunningClients implements AutoCloseable {
  static final String ROOT = " --user=root:secret";

  private final KeelsonClient client;
  private final Map<String, String> environment;
  private RunningCommand watch;
  private long token;

  /** Adds the users, and ages the cluster, so that its Raft index is far above its revision. */
  RunningClients(List<String> endpoints) {
    environment =
        Map.of("ETCDCTL_ENDPOINTS", String.join(",", endpoints), "ETCDCTL_COMMAND_TIMEOUT", "30s");
    try (var anonymous =
        KeelsonClient.builder().endpoints(endpoints).callTimeout(Duration.ofMinutes(1)).build()) {
      for (int i = 0; i < 300; i++) {
        var _ = anonymous.leases().grant(Duration.ofHours(1));
      }
    }
    for (String line :
        List.of(
            "user add root:secret",
            "user grant-role root root",
            "user add app:app",
            "user grant-role app root",
            "user add alice:first",
            "user grant-role alice root",
            "auth enable")) {
      Run run = Run.of(line, environment);
      assertThat(run.exitCode()).as(run.said()).isZero();
    }
    client = KeelsonClient.builder().endpoints(endpoints).credentials("app", "app").build();
    token = client.kv().put("fence", "first");
    watch = watch();
    watch.awaitText("first");
  }

  private RunningCommand watch() {
    return RunningCommand.start(environment, "watch", "fence", "--rev=" + token, ROOT.strip());
  }

  /** The highest revision that the application has seen. */
  long token() {
    return token;
  }

  /**
   * Writes with a new fencing token.
   *
   * @param afterRestore whether the watch must fail, so that the application reloads its data
   */
  void assertWorking(boolean afterRestore) throws InterruptedException {
    String value = "after-" + token + ".";
    long next =
        soon()
            .ignoreExceptionsInstanceOf(KeelsonException.class)
            .until(() -> client.kv().put("fence", value), _ -> true);
    assertThat(next).as("the fencing token").isGreaterThan(token);
    token = next;
    if (afterRestore) {
      assertThat(watch.awaitEnd().said())
          .containsAnyOf("compacted", "restore")
          .doesNotContain(value);
      watch = watch();
    }
    watch.awaitText(value);
  }

  @Override
  public void close() {
    client.close();
    try {
      var _ = watch.stop();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
