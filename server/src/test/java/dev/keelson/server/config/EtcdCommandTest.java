package dev.keelson.server.config;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings of a program that was called as {@code etcd}. */
class EtcdCommandTest {
  private static final int FLAGS_OF_ETCD = 113;

  @Test
  void everyFlagOfEtcdIsTakenWithItsDefault() throws IOException {
    var flags = defaults();

    assertThat(flags).hasSize(FLAGS_OF_ETCD);
    assertThat(run(flags, Map.of()).warnings())
        .singleElement()
        .asString()
        .startsWith("ignored etcd settings that have no effect in Keelson: ");
  }

  @Test
  void everyVariableOfEtcdIsTakenWithItsDefault() throws IOException {
    var variables = new HashMap<String, String>();
    for (String flag : defaults()) {
      String[] parts = flag.substring(2).split("=", 2);
      variables.put(Dialect.ETCD.variable(parts[0]), parts[1]);
    }

    assertThat(run(List.of(), variables).warnings())
        .hasSize(2)
        .contains("environment variable ETCD_VERSION has no effect")
        .noneMatch(line -> line.contains("unknown"));
  }

  private static List<String> defaults() throws IOException {
    try (var in = EtcdCommandTest.class.getResourceAsStream("/config/etcd-flags.txt")) {
      var text = new String(requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
      return text.lines().toList();
    }
  }

  @Test
  void theDataDirectoryHasTheNameThatItHasForEtcd() {
    assertThat(run(List.of("--name=m1"), Map.of()).config().identity().dataDir())
        .isEqualTo(Path.of("m1.etcd").toAbsolutePath());
    assertThat(run(List.of("--data-dir=d"), Map.of()).config().identity().dataDir())
        .isEqualTo(Path.of("d").toAbsolutePath());
  }

  @Test
  void settingsWithoutEffectAreAcceptedWithAWarning() {
    var run =
        run(
            List.of(
                "--max-wals=9",
                "--enable-pprof",
                "--feature-gates=InitialCorruptCheck=true,SetMemberLocalAddr=true",
                "--vv"),
            Map.of("ETCD_MEMORY_MLOCK", "true", "ETCD_RAFT_READ_TIMEOUT", "6s"));

    assertThat(run.warnings())
        .containsExactly(
            "ignored etcd settings that have no effect in Keelson: --max-wals,"
                + " --enable-pprof, --vv, ETCD_MEMORY_MLOCK, ETCD_RAFT_READ_TIMEOUT",
            "ignored feature gates that have no effect in Keelson: InitialCorruptCheck");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "--discovery=https://a.example/token | is an etcd setting that this version"
            + " of Keelson does not support",
        "--proxy=on | is an etcd setting that this version of Keelson does not" + " support",
        "--pre-vote=maybe | flag --pre-vote must be true or false",
        "--max-wals=many | flag --max-wals must be a value such as 5",
        "--feature-gates=InitialCorruptChek=true | did you mean 'InitialCorruptCheck'?",
        "--feature-gates=LeaseCheckpoint | must have the form LeaseCheckpoint=true or",
        "--feature-gates=LeaseCheckpointPersist=true | which requires LeaseCheckpoint=true",
        "--experimental-nothing=1 | unknown flag"
      })
  void whatWouldMakeAnotherMemberIsRefused(String flag, String reason) {
    var refused = refused(List.of(flag), Map.of());

    assertThat(refused.exitCode()).isEqualTo(ConfigException.BAD_USAGE);
    assertThat(refused.line()).contains(reason);
  }

  @Test
  void aVariableThatWouldMakeAnotherMemberIsRefused() {
    assertThat(refused(List.of(), Map.of("ETCD_PROXY", "on")).line())
        .isEqualTo(
            "ETCD_PROXY=on is an etcd setting that this version of Keelson" + " does not support");
  }

  /** As Bitnami's scripts, and Kubernetes for a service named "etcd", fill the environment. */
  @Test
  void emptyVariablesAreNotSetAndUnknownOnesAreNamed() {
    var environment =
        Map.of(
            "ETCD_NAME", "etcd-0",
            "ETCD_CERT_FILE", "",
            "ETCD_INITIAL_CLUSTER", "",
            "ETCD_AUTO_TLS", "false",
            "ETCD_PORT", "tcp://127.0.0.1:2379",
            "ETCD_BASE_DIR", "/opt",
            "ETCD_VERIFY", "all",
            "KEELSON_NAME", "other");
    var run = run(List.of(), environment);

    assertThat(run.config().identity().name()).isEqualTo("etcd-0");
    assertThat(run.warnings())
        .containsExactly(
            "'keelson etcd' ignores these environment variables: KEELSON_NAME; only 'keelson"
                + " server' reads them",
            "unknown settings: ETCD_BASE_DIR, ETCD_PORT");
  }

  @ParameterizedTest(name = "{0}")
  @ValueSource(strings = {"True", "true", "1", "T", "TRUE"})
  void aSwitchIsOnInAllSpellings(String on) {
    var environment = Map.of("ETCD_PEER_AUTO_TLS", on, "ETCD_LISTEN_PEER_URLS", "https://[::1]:1");

    assertThat(run(List.of(), environment).config().security().peers().isOn()).isTrue();
  }

  @ParameterizedTest(name = "{0} and {1}")
  @CsvSource({"--name=a, ETCD_NAME", "--max-wals=5, ETCD_MAX_WALS"})
  @Tag("OP15")
  void aFlagAndItsVariableTogetherAreRefused(String flag, String variable) {
    var refused = refused(List.of(flag), Map.of(variable, "5"));

    assertThat(refused.exitCode()).isEqualTo(ConfigException.INVALID);
    assertThat(refused.line())
        .isEqualTo(
            "both %s and %s are set; specify only one of them"
                .formatted(variable, flag.substring(0, flag.indexOf('='))));
  }

  /** The settings of a control plane node of RKE2. */
  private static final String YAML =
      """
      advertise-client-urls: https://127.0.0.2:2379
      client-transport-security:
        cert-file: /c/server.crt
        client-cert-auth: true
        key-file: /c/server.key
        trusted-ca-file: /c/ca.crt
      data-dir: /d
      election-timeout: 5000
      experimental-initial-corrupt-check: true
      initial-advertise-peer-urls: https://127.0.0.2:2380
      initial-cluster: node1=https://127.0.0.2:2380
      listen-client-urls: https://127.0.0.1:2379,https://127.0.0.2:2379
      listen-metrics-urls: http://127.0.0.1:2381
      listen-peer-urls: https://127.0.0.2:2380
      log-outputs:
      - stderr
      logger: zap
      max-wals: 0
      name: node1
      peer-transport-security: {cert-file: /c/p.crt, key-file: /c/p.key, unknown: {a: b}}
      socket-options: {}
      watch-progress-notify-interval: 5000000000
      """;

  @Test
  @Tag("OP15")
  void whereThereIsAFileNothingElseCounts() {
    var run =
        (ServerCommand.Run)
            ServerCommand.readAsEtcd(
                List.of("--name=other", "--max-txn-ops=7"),
                Map.of("ETCD_CONFIG_FILE", "m.yml", "ETCD_NAME", "another"),
                _ -> YAML);
    var config = run.config();

    assertThat(config.identity().name()).isEqualTo("node1");
    assertThat(config.limits().maxTxnOps()).isEqualTo(128);
    assertThat(config.timing().watchProgressMillis()).isEqualTo(5_000);
    assertThat(config.listeners().listenClientUrls()).hasSize(2);
    assertThat(config.security().commonNameIsUser()).isTrue();
    assertThat(config.security().peers().isOn()).isTrue();
    assertThat(run.warnings())
        .containsExactly(
            "all settings are read from m.yml; other flags and environment variables are ignored",
            "ignored etcd settings that have no effect in Keelson:"
                + " experimental-initial-corrupt-check, logger, max-wals",
            "unknown settings: peer-transport-security.unknown.a");
  }

  @Test
  void aFileWithoutADataDirectoryHasTheDefaultOne() {
    var run =
        (ServerCommand.Run)
            ServerCommand.readAsEtcd(List.of("--config-file=m.yml"), Map.of(), _ -> "name: a");

    assertThat(run.config().identity().dataDir()).isEqualTo(Path.of("a.etcd").toAbsolutePath());
  }

  @Test
  void keelsonServerNamesTheVariablesThatItDoesNotRead() {
    var read = ServerCommand.read(List.of(), Map.of("ETCD_NAME", "a", "ETCDCTL_API", "3"), _ -> "");

    assertThat(((ServerCommand.Run) read).warnings())
        .containsExactly(
            "'keelson server' ignores these environment variables: ETCD_NAME; only 'keelson etcd'"
                + " reads them");
  }

  private static ServerCommand.Run run(List<String> flags, Map<String, String> environment) {
    var read = ServerCommand.readAsEtcd(flags, environment, _ -> "");
    assertThat(read).isInstanceOf(ServerCommand.Run.class);
    return (ServerCommand.Run) read;
  }

  private static ServerCommand.Refused refused(
      List<String> flags, Map<String, String> environment) {
    return (ServerCommand.Refused) ServerCommand.readAsEtcd(flags, environment, _ -> "");
  }
}
