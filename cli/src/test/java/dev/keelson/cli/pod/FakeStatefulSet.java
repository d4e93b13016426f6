package dev.keelson.cli.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.cli.KeelsonProcess;
import dev.keelson.cli.ctl.Run;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.member.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Runs the chart's commands as processes, each pod on its own loopback address. */
final class FakeStatefulSet implements AutoCloseable {
  static final String PASSWORD = "pa$(ss):word";
  private static final String HOST = "127.0.3.1";

  private final Path directory;
  private final ReservedPort clientPort = ReservedPort.any();
  private final ReservedPort peerPort = ReservedPort.any();
  private final ReservedPort metricsPort = ReservedPort.any();
  private final Map<Integer, TestProcess> pods = new HashMap<>();
  private Map<String, String> variables = Map.of();

  FakeStatefulSet(Path directory) {
    this.directory = directory;
    usePassword(PASSWORD);
  }

  /** Applies to processes that start later. Empty means values without auth.rbac. */
  void usePassword(String password) {
    variables =
        password.isEmpty()
            ? Map.of()
            : Map.of("ROOT_PASSWORD", password, "ETCDCTL_USER", "root:" + password);
  }

  static String settings(int replicas, int generation, String... more) {
    return "replicas=%d\ngeneration=%d\nbootstrap=true\n%s"
        .formatted(replicas, generation, String.join("\n", more));
  }

  void apply(String settings) throws IOException {
    Path next = Files.writeString(directory.resolve("settings.new"), settings);
    Files.move(next, directory.resolve("settings"), StandardCopyOption.ATOMIC_MOVE);
  }

  void start(int... ordinals) throws IOException {
    for (int i : ordinals) {
      var command =
          KeelsonProcess.command(
              "pod",
              "--settings=settings",
              peerUrl(),
              "--name=store-" + i,
              "--data-dir=" + directory.resolve("volume-" + i),
              "--backup-dir=" + directory.resolve("backups"),
              "--listen-client-urls=" + url(i, clientPort),
              "--advertise-client-urls=" + url(i, clientPort),
              "--listen-peer-urls=" + url(i, peerPort),
              "--listen-metrics-urls=" + url(i, metricsPort),
              "--bcrypt-cost=4");
      pods.put(i, KeelsonProcess.start(directory, variables, command));
    }
  }

  TestProcess pod(int ordinal) {
    return Objects.requireNonNull(pods.get(ordinal));
  }

  void stop(int... ordinals) {
    IntStream.of(ordinals).forEach(i -> pod(i).stop());
  }

  /** As the kubelet, restarts containers that exit. */
  void restartAfterExit(int... ordinals) throws IOException {
    for (int i : ordinals) {
      pod(i).awaitExit();
      start(i);
    }
  }

  void deleteVolume(int ordinal) throws IOException {
    Path trash = Files.createTempDirectory(directory, "deleted");
    Files.move(directory.resolve("volume-" + ordinal), trash.resolve("volume"));
  }

  /** Returns the hook's output. */
  String hook(String phase, String settings, String wait, int exitCode) throws IOException {
    return run(exitCode, hookArguments(phase, settings, wait));
  }

  private String[] hookArguments(String phase, String settings, String wait) throws IOException {
    return new String[] {
      "reconcile",
      phase,
      endpoints(replicas(settings)),
      peerUrl(),
      "--settings=" + settings + "\nstatus-port=" + metricsPort.number(),
      "--applied=settings",
      "--wait=" + wait
    };
  }

  private static int replicas(String settings) throws IOException {
    return PodSettings.parse(settings.lines().toList()).replicas();
  }

  void awaitHealthy(String settings) throws IOException {
    var command = KeelsonProcess.command(hookArguments("check", settings, "150s"));
    try (var check = KeelsonProcess.start(directory, variables, command)) {
      await()
          .pollInSameThread()
          .atMost(TestProcess.PATIENCE.multipliedBy(2))
          .until(
              () -> {
                restartOutdatedPods(replicas(settings));
                return !check.isAlive();
              });
      assertThat(check.awaitExit())
          .as(() -> check.logText() + pods.values().stream().map(TestProcess::logTail).toList())
          .isZero();
    }
  }

  /** A pod exits if it chose its flags from an outdated member list. The kubelet restarts it. */
  private void restartOutdatedPods(int replicas) throws IOException {
    for (int i = 0; i < replicas; i++) {
      if (!pod(i).isAlive()) {
        assertThat(pod(i).logText())
            .containsAnyOf("member count is unequal", "permanently removed");
        System.out.println("restarting pod " + i + "\n" + pod(i).logTail());
        start(i);
      }
    }
  }

  void put(String key) {
    client("put", key, "", endpoints(1), "--command-timeout=1m");
  }

  List<String> keys() {
    String keys =
        client("get", "", "--prefix", "--keys-only", endpoints(1), "--command-timeout=1m");
    return keys.lines().filter(line -> !line.isEmpty()).toList();
  }

  long revision() {
    String json = client("get", "any", "-w=json", endpoints(1), "--command-timeout=1m");
    return Long.parseLong(json.replaceFirst("(?s).*\"revision\":(\\d+).*", "$1"));
  }

  void saveSnapshot(Path file) {
    client("snapshot", "save", file.toString(), endpoints(1));
  }

  void disableAuth() {
    client("auth", "disable", endpoints(1), "--command-timeout=1m");
  }

  /** Runs a client command in this JVM, which saves the start of a process. */
  private String client(String... args) {
    var run = Run.of(List.of(args), "", variables);
    assertThat(run.exitCode()).as(run.said()).isZero();
    return run.said();
  }

  private String run(int exitCode, String... args) throws IOException {
    try (var process = KeelsonProcess.start(directory, variables, KeelsonProcess.command(args))) {
      assertThat(process.awaitExit()).as(process::logText).isEqualTo(exitCode);
      return process.logText();
    }
  }

  private String peerUrl() {
    return "--peer-url=" + peerTemplate();
  }

  String peerTemplate() {
    return "http://" + HOST + "{}:" + peerPort.number();
  }

  private String endpoints(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> url(i, clientPort))
        .collect(Collectors.joining(",", "--endpoints=", ""));
  }

  private static String url(int ordinal, ReservedPort port) {
    return "http://" + HOST + ordinal + ":" + port.number();
  }

  @Override
  public void close() {
    pods.values().forEach(TestProcess::close);
    List.of(clientPort, peerPort, metricsPort).forEach(ReservedPort::close);
  }
}
