package dev.keelson.examples.kubernetes;

import static java.util.Objects.requireNonNull;

import dev.keelson.machine.net.ReservedPort;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three members of Keelson or etcd as processes on loopback, numbered from 0. */
final class StoreProcesses implements AutoCloseable {
  static final int COUNT = 3;

  private final String command;
  private final Scratch scratch;

  /** Of each member that for clients, then that for peers. */
  private final List<ReservedPort> ports = new ArrayList<>();

  private final Map<Integer, Process> members = new HashMap<>();

  /**
   * Members that are not started yet.
   *
   * @param command of a shell, which starts a member once etcd's flags are added to it
   */
  StoreProcesses(String command) throws IOException {
    this.command = command;
    this.scratch = Scratch.create();
    for (int i = 0; i < 2 * COUNT; i++) {
      ports.add(ReservedPort.any());
    }
  }

  List<String> endpoints() {
    return IntStream.range(0, COUNT).mapToObj(this::clientUrl).toList();
  }

  private String clientUrl(int number) {
    return "http://" + ports.get(2 * number).endpoint();
  }

  private String peerUrl(int number) {
    return "http://" + ports.get(2 * number + 1).endpoint();
  }

  /** Starts a member, with the data that it has. */
  void start(int number) throws IOException {
    String name = "m" + number;
    String cluster =
        IntStream.range(0, COUNT)
            .mapToObj(each -> "m" + each + "=" + peerUrl(each))
            .collect(Collectors.joining(","));
    var line =
        List.of(
            "sh",
            "-c",
            "exec env " + command + " \"$@\"",
            "sh",
            "--name=" + name,
            "--data-dir=" + scratch.directory().resolve(name),
            "--listen-client-urls=" + clientUrl(number),
            "--advertise-client-urls=" + clientUrl(number),
            "--listen-peer-urls=" + peerUrl(number),
            "--initial-advertise-peer-urls=" + peerUrl(number),
            "--initial-cluster=" + cluster,
            "--watch-progress-notify-interval=5s",
            "--cors=loopback",
            "--log-level=warn");
    members.put(number, scratch.start(name, new ProcessBuilder(line)));
  }

  /** Whether all answer a linearizable read. Throws if one has ended. */
  boolean allServe() {
    scratch.requireAlive();
    return IntStream.range(0, COUNT)
        .allMatch(number -> ask(number, "/health").contains("\"health\":\"true\""));
  }

  OptionalInt leader() {
    return IntStream.range(0, COUNT)
        .filter(number -> ask(number, "/metrics").contains("\netcd_server_is_leader 1"))
        .findFirst();
  }

  /** Empty if the member refuses. */
  private String ask(int number, String path) {
    try {
      var connection = URI.create(clientUrl(number) + path).toURL().openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout(1_000);
      connection.setReadTimeout(5_000);
      try (var answer = connection.getInputStream()) {
        return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (IOException e) {
      return "";
    }
  }

  /** Sends a signal, named as for the program {@code kill}. */
  void signal(int number, String name) throws IOException, InterruptedException {
    String line = "kill -" + name + " " + member(number).pid();
    if (new ProcessBuilder("sh", "-c", line).start().waitFor() != 0) {
      throw new IOException(line + " has failed");
    }
  }

  /** Ends a member by a signal, and waits for that. */
  void end(int number, String signal) throws IOException, InterruptedException {
    signal(number, signal);
    if (!member(number).waitFor(Duration.ofMinutes(1))) {
      throw new IOException("member " + number + " does not end");
    }
  }

  /** Of the processes that run now, since their start. */
  Duration cpuTime() {
    return members.values().stream()
        .map(member -> member.info().totalCpuDuration().orElseThrow())
        .reduce(Duration.ZERO, Duration::plus);
  }

  private Process member(int number) {
    return requireNonNull(members.get(number), "was started");
  }

  @Override
  public void close() {
    scratch.close();
    ports.forEach(ReservedPort::close);
  }
}
