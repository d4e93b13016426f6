package dev.keelson.cli.doctor;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.Pasted;
import dev.keelson.cli.ctl.Run;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.Machine;
import dev.keelson.server.StartException;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Members m1, m2, ... in this JVM, with the directories and flags that an operator handles. */
final class DrillCluster implements AutoCloseable {
  private final Path folder;
  private final int size;
  private final Set<Integer> removedEndpoints = new HashSet<>();
  private final Map<Integer, ReservedPort> clientPorts = new HashMap<>();
  private final Map<Integer, ReservedPort> peerPorts = new HashMap<>();
  private final Map<Integer, KeelsonServer> running = new HashMap<>();
  private int moved;

  DrillCluster(Path folder, int size) {
    this.folder = folder;
    this.size = size;
  }

  static ConditionFactory soon() {
    return Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(200))
        .pollInSameThread();
  }

  /** Starts all members, and stores the key k on each. */
  DrillCluster startWithData(String... flags) {
    startAll(flags);
    soon().untilAsserted(() -> run("put k v"));
    awaitRepaired();
    return this;
  }

  void startAll(String... flags) {
    IntStream.rangeClosed(1, size).forEach(member -> start(member, flags));
  }

  /** Later flags replace earlier ones. Numbers above the size are processes on other ports. */
  KeelsonServer start(int member, String... flags) {
    return start(member, Machine::own, flags);
  }

  KeelsonServer start(int member, Function<ServerConfig, Machine> machine, String... flags) {
    var all = new ArrayList<>(identity(member));
    all.add("--listen-client-urls=" + clientPort(member).url());
    all.add("--advertise-client-urls=" + clientPort(member).url());
    all.add("--listen-peer-urls=" + peerUrl(member));
    // A lone member elects itself at once, and then survives the pauses of a busy machine.
    all.add("--election-timeout=" + (size == 1 ? 20_000 : 1_000));
    all.addAll(List.of(flags));
    try {
      var config = ServerConfig.of(all.toArray(String[]::new));
      var server = KeelsonServer.start(config, machine.apply(config));
      running.put(member, server);
      return server;
    } catch (StartException | ConfigException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  private List<String> identity(int member) {
    return List.of(
        "--name=m" + member,
        "--data-dir=" + dataDir(member),
        "--initial-advertise-peer-urls=" + peerUrl(member),
        "--initial-cluster=" + initialCluster());
  }

  String initialCluster() {
    return IntStream.rangeClosed(1, size)
        .mapToObj(member -> "m" + member + "=" + peerUrl(member))
        .collect(Collectors.joining(","));
  }

  /** Starts a member that is expected to stop, and returns its exit code. */
  int startUntilExit(int member) throws InterruptedException {
    start(member);
    return awaitExit(member);
  }

  int awaitExit(int member) throws InterruptedException {
    try (var server = requireNonNull(running.remove(member))) {
      soon().until(() -> !server.isRunning());
      return server.awaitTermination().exitCode();
    }
  }

  void stop(int... members) {
    for (int member : members) {
      var server = running.remove(member);
      if (server != null) {
        server.close();
      }
    }
  }

  /** Stops the member, and returns where its data directory is now. */
  Path moveAside(int member) throws IOException {
    stop(member);
    return Files.move(Files.createDirectories(dataDir(member)), folder.resolve("aside-" + ++moved));
  }

  /** Runs a {@code snapshot restore} command with the member's flags. */
  void restore(int member, String command, Path backup) {
    run(command + " " + backup + " " + String.join(" ", identity(member)));
  }

  Path dataDir(int member) {
    return folder.resolve("m" + member);
  }

  private ReservedPort clientPort(int member) {
    return clientPorts.computeIfAbsent(member, _ -> ReservedPort.any());
  }

  String endpoint(int member) {
    return clientPort(member).endpoint();
  }

  String peerUrl(int member) {
    return peerPorts.computeIfAbsent(member, _ -> ReservedPort.any()).url();
  }

  Map<String, String> environment() {
    String endpoints =
        IntStream.rangeClosed(1, size)
            .filter(member -> !removedEndpoints.contains(member))
            .mapToObj(this::endpoint)
            .collect(Collectors.joining(","));
    return Map.of("ETCDCTL_ENDPOINTS", endpoints, "ETCDCTL_COMMAND_TIMEOUT", "30s");
  }

  /** Runs a command that must succeed, and returns its output. */
  String run(String line) {
    Run run = Run.of(line, environment());
    assertThat(run.exitCode()).as("%s: %s", line, run.said()).isZero();
    return run.said();
  }

  /** A shell whose default endpoint is not this cluster. */
  Pasted shell() {
    return Pasted.typing(folder, environment());
  }

  DoctorReport doctor(String arguments) {
    return DoctorReport.of(arguments, environment());
  }

  /** Runs doctor until it has this finding. */
  DoctorReport.Entry awaitFinding(String arguments, String subject, String phrase) {
    var found = new AtomicReference<DoctorReport.Entry>();
    soon().untilAsserted(() -> found.set(doctor(arguments).about(subject, phrase)));
    return found.get();
  }

  /** Follows doctor's advice for an address that no member has any more. */
  void removeEndpoint(int member) {
    soon()
        .untilAsserted(
            () ->
                assertThat(doctor("").about(endpoint(member), "does not respond").advice())
                    .contains("remove it from --endpoints"));
    removedEndpoints.add(member);
  }

  /** Waits until doctor finds nothing, every member has the key k, and writes succeed. */
  void awaitRepaired() {
    soon()
        .untilAsserted(
            () -> {
              doctor("").assertHealthy();
              for (int member : running.keySet()) {
                assertThat(run("get k --endpoints=" + endpoint(member))).isEqualTo("k\nv\n");
              }
              run("put written 1");
            });
  }

  @Override
  public void close() {
    running.values().forEach(KeelsonServer::kill);
    clientPorts.values().forEach(ReservedPort::close);
    peerPorts.values().forEach(ReservedPort::close);
  }
}
