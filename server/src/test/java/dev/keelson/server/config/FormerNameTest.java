package dev.keelson.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Settings under the names that they had in etcd 3.5 and 3.6. */
class FormerNameTest {
  private static final String INTERVAL = "watch-progress-notify-interval";
  private static final String VARIABLE = "ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL";

  /** All that etcd 3.6.14 has, without their prefix. */
  private static final String OF_ETCD =
      """
      bootstrap-defrag-threshold-megabytes=100 compact-hash-check-enabled compact-hash-check-time=2m
      compaction-batch-limit=500 compaction-sleep-interval=20ms corrupt-check-time=1h
      distributed-tracing-address=localhost:4317 distributed-tracing-instance-id=one
      distributed-tracing-sampling-rate=5 distributed-tracing-service-name=store
      downgrade-check-time=9s enable-distributed-tracing=false enable-lease-checkpoint
      enable-lease-checkpoint-persist initial-corrupt-check=true memory-mlock
      peer-skip-client-san-verification=false snapshot-catchup-entries=100
      stop-grpc-service-on-defrag txn-mode-write-with-shared-buffer=false
      warning-apply-duration=1s warning-unary-request-duration=2s watch-progress-notify-interval=5s
      """;

  @Test
  void everyFormerFlagIsTaken() {
    var flags = OF_ETCD.lines().flatMap(line -> List.of(line.split(" ")).stream());

    var run = run(flags.map(flag -> "--experimental-" + flag).toList(), Map.of(), "");

    assertThat(interval(run)).isEqualTo(5_000);
    assertThat(run.warnings())
        .anyMatch(line -> line.contains("--experimental-initial-corrupt-check"))
        .noneMatch(line -> line.contains("unknown") || line.contains(INTERVAL));
  }

  /** As kubespray sets them. */
  @Test
  void variablesAreFollowed() {
    var variables = Map.of(VARIABLE, "5s", "ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK", "True");

    var run = run(List.of(), variables, "");

    assertThat(interval(run)).isEqualTo(5_000);
    assertThat(run.warnings())
        .containsExactly(
            "ignored etcd settings that have no effect in Keelson:"
                + " ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK");
  }

  /** As RKE2 writes it. */
  @Test
  void aKeyOfTheFileIsFollowed() {
    String file = "experimental-" + INTERVAL + ": 5000000000";

    assertThat(interval(run(List.of("--config-file=m.yml"), Map.of(), file))).isEqualTo(5_000);
  }

  @Test
  void todaysNameWins() {
    String file = INTERVAL + ": 7s\nexperimental-" + INTERVAL + ": 5s";
    var both = Map.of(VARIABLE, "5s", Dialect.ETCD.variable(INTERVAL), "7s");

    assertThat(interval(run(List.of("--config-file=m.yml"), Map.of(), file))).isEqualTo(7_000);
    assertThat(interval(run(List.of(), both, ""))).isEqualTo(7_000);
    assertThat(interval(run(List.of("--" + INTERVAL + "=7s"), Map.of(VARIABLE, "5s"), "")))
        .isEqualTo(7_000);
  }

  @Test
  void aMistakeIsToldByTheNameThatWasTyped() {
    var read =
        ServerCommand.readAsEtcd(
            List.of("--experimental-" + INTERVAL + "=soon"), Map.of(), _ -> "");

    assertThat(((ServerCommand.Refused) read).line()).contains("--experimental-" + INTERVAL);
  }

  @Test
  void keelsonServerTellsTodaysName() {
    var read = ServerCommand.read(List.of("--experimental-" + INTERVAL + "=5s"), Map.of(), _ -> "");

    assertThat(((ServerCommand.Refused) read).line()).endsWith("did you mean --" + INTERVAL + "?");
  }

  private static ServerCommand.Run run(
      List<String> flags, Map<String, String> variables, String file) {
    var read = ServerCommand.readAsEtcd(flags, variables, _ -> file);
    assertThat(read).isInstanceOf(ServerCommand.Run.class);
    return (ServerCommand.Run) read;
  }

  private static long interval(ServerCommand.Run run) {
    return run.config().timing().watchProgressMillis();
  }
}
