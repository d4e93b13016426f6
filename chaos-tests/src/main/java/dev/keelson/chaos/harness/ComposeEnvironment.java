package dev.keelson.chaos.harness;

import dev.keelson.chaos.history.Footprint;
import dev.keelson.chaos.nemesis.FaultKind;
import dev.keelson.chaos.workload.Metrics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/**
 * The members of {@code docker-compose.yml} in a project of their own. Clients use the members'
 * addresses on docker's bridge, which needs Linux; cuts need root, nsenter and nft.
 */
public final class ComposeEnvironment implements Environment {
  /** The number of members in {@code docker-compose.yml}. */
  public static final int MEMBERS = 3;

  private static final String STOP_SECONDS = "60";

  private final ComposeFile file;
  private final HostMachines machines;
  private final Docker docker;
  private final Path directory;
  private final ComposeLinks links;
  private final List<String> containers = new ArrayList<>();
  private final AtomicBoolean closed = new AtomicBoolean();

  private ComposeEnvironment(ComposeFile file, HostMachines machines, Path root, Path directory) {
    this.file = file;
    this.machines = machines;
    this.directory = directory;
    docker = new Docker(root, file.environment());
    links = new ComposeLinks(docker, file, containers::get, this::pid);
  }

  /**
   * Creates the containers and starts none. The image must exist.
   *
   * @param root the directory of {@code docker-compose.yml}
   * @param directory for logs; must exist
   */
  public static ComposeEnvironment of(Path root, Scenario scenario, Path directory)
      throws IOException {
    if (scenario.members() != MEMBERS) {
      throw new IllegalArgumentException("docker-compose.yml has " + MEMBERS + " members");
    }
    var file = ComposeFile.of(ProcessHandle.current().pid(), MEMBERS, scenario.flags());
    var machines = HostMachines.prepare(true, scenario, directory.toRealPath());
    var environment = new ComposeEnvironment(file, machines, root.toRealPath(), directory);
    environment.checkMachine();
    // An interrupted run leaves no containers behind.
    Runtime.getRuntime().addShutdownHook(new Thread(environment::close));
    environment.create();
    return environment;
  }

  private void checkMachine() {
    require(
        List.of("docker", "info"), "cannot reach a Docker daemon; run deploy/compose.sh daemon");
    require(
        List.of("docker", "image", "inspect", image()),
        "missing image " + image() + "; run deploy/compose.sh images");
    require(List.of("nsenter", "--version"), "partitions require nsenter (Debian: util-linux)");
    require(List.of("nft", "--version"), "partitions require nft (Debian: nftables)");
  }

  private void require(List<String> command, String otherwise) {
    if (!docker.succeeds(command)) {
      throw new IllegalStateException(otherwise);
    }
  }

  private static String image() {
    return System.getenv().getOrDefault("KEELSON_IMAGE", "keelson:local");
  }

  private void create() throws IOException {
    machines.admitContainers();
    Files.writeString(override(), file.override(machines));
    var arguments = new ArrayList<>(List.of("up", "--no-start", "--no-build"));
    arguments.addAll(file.services());
    compose(arguments);
    for (String service : file.services()) {
      containers.add(
          docker.docker(
              "ps",
              "-aq",
              "--no-trunc",
              "--filter",
              "label=com.docker.compose.project=" + file.project(),
              "--filter",
              "label=com.docker.compose.service=" + service));
    }
  }

  private Path override() {
    return directory.toAbsolutePath().resolve("members.yml");
  }

  private void compose(List<String> arguments) {
    var command =
        new ArrayList<>(
            List.of("-p", file.project(), "-f", "docker-compose.yml", "-f", override().toString()));
    command.addAll(arguments);
    docker.compose(command);
  }

  @Override
  public List<String> endpoints() {
    return IntStream.range(0, MEMBERS).mapToObj(member -> file.address(member) + ":2379").toList();
  }

  @Override
  public void start(int member) {
    docker.docker("start", containers.get(member));
    links.started(member);
  }

  @Override
  public boolean isRunning(int member) {
    return state(member, "Running").equals("true");
  }

  @Override
  public boolean isPaused(int member) {
    return state(member, "Paused").equals("true");
  }

  private long pid(int member) {
    return Long.parseLong(state(member, "Pid"));
  }

  private String state(int member, String field) {
    return docker.docker("inspect", "-f", "{{.State." + field + "}}", containers.get(member));
  }

  @Override
  public void kill(int member) {
    if (isRunning(member)) {
      links.ends(member);
      docker.docker("kill", containers.get(member));
      docker.docker("wait", containers.get(member));
    }
  }

  @Override
  public void terminate(int member) {
    links.ends(member);
    docker.docker("stop", "-t", STOP_SECONDS, containers.get(member));
  }

  @Override
  public void pause(int member) {
    docker.docker("pause", containers.get(member));
  }

  @Override
  public void resume(int member) {
    docker.docker("unpause", containers.get(member));
  }

  @Override
  public Optional<String> lacks(FaultKind kind) {
    return switch (kind) {
      case SLOW_LINKS, NARROW_LINKS -> Optional.of("delaying packets requires the kernel's netem");
      case REPLACE_FOLLOWER, EXCHANGE_LEADER, EXCHANGE_FOLLOWER, LOSE_DISK, LOSE_QUORUM ->
          Optional.of("the members of docker-compose.yml are fixed");
      case POWER_LOSS_LEADER, POWER_LOSS_ALL ->
          Optional.of("unsynced data cannot be discarded from a container's volume");
      default -> machines.lacks(kind);
    };
  }

  @Override
  public Machines machines() {
    return machines;
  }

  @Override
  public OptionalInt exitCode(int member) {
    return isRunning(member)
        ? OptionalInt.empty()
        : OptionalInt.of(Integer.parseInt(state(member, "ExitCode")));
  }

  @Override
  public Optional<Metrics> metrics(int member) {
    return Metrics.of(endpoints().get(member));
  }

  @Override
  public OptionalLong waitedNanos() {
    return Pressure.waitedNanos();
  }

  @Override
  public Optional<Footprint> footprint(int member) {
    long pid = pid(member);
    return Footprints.of(pid, Path.of("/proc", Long.toString(pid), "root", ComposeFile.DATA));
  }

  @Override
  public Links links() {
    return links;
  }

  /** Written anew each time from docker's copy. */
  @Override
  public Path log(int member) {
    Path log = directory.resolve(ComposeFile.service(member) + ".log");
    try {
      Files.writeString(log, docker.docker("logs", containers.get(member)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return log;
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      for (String container : containers) {
        docker.docker("rm", "-f", "-v", container);
      }
      compose(List.of("down", "-v", "--remove-orphans"));
      machines.close();
    }
  }
}
