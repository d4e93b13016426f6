package dev.keelson.chaos.compose;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Containers that have Compose's labels and only sleep, so that faults in them are cheap. */
final class IdleProject implements AutoCloseable {
  record Result(int exitCode, String output) {}

  private final String name = "keelson-idle-" + UUID.randomUUID();
  private final List<String> containers = new ArrayList<>();
  private final Path state;

  IdleProject(Path state) {
    this.state = state;
    docker("network create --internal " + name);
  }

  /** Services whose names start with "m" are members. The options can override the defaults. */
  void add(String service, String... options) {
    String network = String.join(" ", options).contains("--network") ? "" : " --network " + name;
    containers.add(
        docker(
            "run -d --name %s -l %s=%s -l com.docker.compose.service=%s -l %s=%s%s %s"
                    .formatted(
                        container(service),
                        Container.PROJECT,
                        name,
                        service,
                        Container.MEMBER,
                        service.startsWith("m"),
                        network,
                        String.join(" ", options))
                + " keelson-base:local sleep 3600"));
  }

  String container(String service) {
    return name + "-" + service;
  }

  /** The state of a container, read independently of the tool. */
  record State(String status, long pid, String address) {
    /** The UDP datagrams that have passed its packet filter. No port is open. */
    long received() throws IOException {
      List<String> udp =
          Files.readAllLines(Path.of("/proc/" + pid + "/net/snmp")).stream()
              .filter(line -> line.startsWith("Udp: "))
              .toList();
      return Long.parseLong(udp.getLast().split(" ", -1)[2]);
    }
  }

  List<State> states(List<String> services) {
    String format =
        "{{.State.Status}},{{.State.Pid}},{{range.NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
    String names = String.join(" ", services.stream().map(this::container).toList());
    return docker("inspect -f " + format + " " + names)
        .lines()
        .map(line -> line.split(",", -1))
        .map(fields -> new State(fields[0], Long.parseLong(fields[1]), fields[2]))
        .toList();
  }

  Result chaos(String arguments) {
    var output = new StringWriter();
    var writer = new PrintWriter(output);
    int code =
        ComposeChaos.execute(state, writer, writer, (arguments + " -p " + name).split(" ", -1));
    return new Result(code, output.toString());
  }

  String succeeds(String arguments) {
    Result result = chaos(arguments);
    assertThat(result.exitCode()).as("%s: %s", arguments, result.output()).isZero();
    return result.output();
  }

  static String docker(String arguments) {
    try {
      Process process =
          new ProcessBuilder(("docker " + arguments).split(" +", -1))
              .redirectErrorStream(true)
              .start();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
      assertThat(process.onExit().join().exitValue())
          .as("docker %s: %s", arguments, output)
          .isZero();
      return output;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    if (!containers.isEmpty()) {
      docker("rm -f " + String.join(" ", containers));
    }
    docker("network rm " + name);
  }
}
