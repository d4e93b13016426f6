package dev.keelson.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Values that only the program named {@code etcd} accepts, and what they mean. */
class EtcdValuesTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --snapshot-count=0 | --
          --snapshot-count=18446744073709551615 | --snapshot-count=9223372036854775807
          --snapshot-count=0x1_0 | --snapshot-count=16
          --snapshot-catchup-entries=0 | --
          --max-txn-ops=0 --max-concurrent-streams=0 | --
          --max-learners=-1 | --max-learners=0
          --watch-progress-notify-interval=10ms | --watch-progress-notify-interval=100ms
          --watch-progress-notify-interval=-1s --warning-unary-request-duration=0 | --
          --grpc-keepalive-interval=-1s | --grpc-keepalive-interval=0
          --auto-compaction-mode= --auto-compaction-retention= --metrics=none --log-level= | --
          --auto-compaction-mode=revision --auto-compaction-retention=1us \
            | --auto-compaction-mode=revision --auto-compaction-retention=1000
          --name=a --initial-cluster=default=http://localhost:2380 | --name=a
          --name=a --initial-cluster=,a=http://localhost:2380,, | --name=a
          --listen-peer-urls= --advertise-client-urls=http://localhost:2379, | --
          --listen-peer-urls=http://user@localhost:2380?x | --
          --advertise-client-urls=unix:/run/a | --advertise-client-urls=unix:///run/a
          --host-whitelist=a,,b, --log-output=stdout, | --host-whitelist=a,b --log-outputs=stdout
          --cert-file=unused.pem --backend-batch-interval=-1s | --
          --debug --logger=capnslog --log-package-levels=a=b --experimental-enable-v2v3=/v2 | --
          --experimental-backend-bbolt-freelist-type=map --next-cluster-version-compatible | --
          --enable-log-rotation --log-outputs=f,stderr \
            --log-rotation-config-json={"MaxAge":3,"x":1} \
            | --enable-log-rotation --log-outputs=f,stderr --log-rotation-config-json={"maxage":3}
          """)
  void aValueMeansWhatItDoesForEtcd(String given, String plain) {
    assertThat(comparable(run(given.split(" +")))).isEqualTo(comparable(run(plain.split(" +"))));
  }

  /** The token setting holds a function, which has no equality. */
  private static List<Object> comparable(ServerCommand.Run run) {
    var config = run.config();
    return List.of(
        config.listeners(),
        config.initialCluster(),
        config.membership(),
        config.timing(),
        config.limits(),
        config.connections(),
        config.autoCompaction(),
        config.http(),
        config.security(),
        config.log(),
        config.warnings(),
        config.metrics());
  }

  @Test
  void replacedValuesAndIgnoredRequestsAreLogged() {
    var run = run("--watch-progress-notify-interval=10ms", "--unsafe-no-fsync", "--enable-v2=true");

    assertThat(run.warnings())
        .contains(
            "--watch-progress-notify-interval=10ms: using 100ms instead",
            "--unsafe-no-fsync has no effect: Keelson always syncs writes to disk",
            "--enable-v2 has no effect: Keelson serves only the v3 API");
  }

  @Test
  void aListOfOnlyEmptyNamesDoesNotAllowEverybody() {
    assertThat(ServerCommand.readAsEtcd(List.of("--peer-cert-allowed-cn=,"), Map.of(), _ -> ""))
        .isInstanceOf(ServerCommand.Refused.class);
  }

  @Test
  void aFileMayRepeatKeysShareSectionsAndOmitTheAdvertisedUrl() {
    String yaml =
        """
        name: a
        name: b
        listen-client-urls: https://127.0.0.1:2379
        listen-peer-urls: https://127.0.0.1:2380
        snapshot-count: 0
        client-transport-security: &tls {cert-file: /c.pem, key-file: /k.pem}
        peer-transport-security:
          <<: *tls
        """;

    var config = ((ServerCommand.Run) readFile(yaml)).config();

    assertThat(config.identity().name()).isEqualTo("b");
    assertThat(config.security().peers().listening())
        .isPresent()
        .isEqualTo(config.security().clients().listening());
  }

  @Test
  void aSectionThatContainsItselfIsRefused() {
    assertThat(((ServerCommand.Refused) readFile("socket-options: &a {b: *a}")).line())
        .contains("is nested too deeply");
  }

  private static ServerCommand readFile(String yaml) {
    return ServerCommand.readAsEtcd(List.of("--config-file=f"), Map.of(), _ -> yaml);
  }

  private static ServerCommand.Run run(String... flags) {
    var read = ServerCommand.readAsEtcd(List.of(flags), Map.of(), _ -> "");
    assertThat(read).isInstanceOf(ServerCommand.Run.class);
    return (ServerCommand.Run) read;
  }
}
