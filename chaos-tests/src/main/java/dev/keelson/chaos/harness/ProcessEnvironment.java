package dev.keelson.chaos.harness;

import dev.keelson.chaos.history.Footprint;
import dev.keelson.chaos.nemesis.FaultKind;
import dev.keelson.chaos.workload.Metrics;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.MemberSpec;
import dev.keelson.member.testing.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Members as processes of this machine, whose peers connect through proxies. */
public final class ProcessEnvironment implements Environment {
  private final List<ReservedPort> ports;
  private final Program program;
  // Read by the proxies' threads to find the member behind a connection.
  private final List<MemberProcess> members;
  private final HostMachines machines;
  private final PeerProxies proxies;

  private ProcessEnvironment(
      List<ReservedPort> ports,
      List<MemberSpec> specs,
      Program program,
      HostMachines machines,
      Path directory) {
    this.ports = ports;
    this.program = program;
    this.machines = machines;
    this.members =
        new CopyOnWriteArrayList<>(
            IntStream.range(0, specs.size())
                .mapToObj(i -> process(i, specs.get(i), directory.resolve("m" + i + ".log")))
                .toList());
    proxies = new PeerProxies(specs.size(), member -> members.get(member).pid());
  }

  private MemberProcess process(int member, MemberSpec spec, Path log) {
    return new MemberProcess(program, spec, machines.variables(member), log);
  }

  /**
   * Prepares a cluster for a scenario and starts no member.
   *
   * @param directory for data and logs; must exist
   */
  public static ProcessEnvironment of(Program program, Scenario scenario, Path directory)
      throws IOException {
    int size = scenario.members();
    var machines = HostMachines.prepare(program.callsLibrary(), scenario, directory);
    if (scenario.faults().stream().anyMatch(FaultKind::losesPower)) {
      machines.noteUnsynced();
    }
    // For each member: the proxy that peers connect to, its own peer port, its client port.
    List<ReservedPort> ports = Stream.generate(ReservedPort::any).limit(3L * size).toList();
    List<MemberSpec> specs = specs(scenario, machines, ports);
    var environment = new ProcessEnvironment(ports, specs, program, machines, directory);
    // An interrupted run leaves no members behind.
    Runtime.getRuntime().addShutdownHook(new Thread(environment::close));
    for (int member = 0; member < size; member++) {
      environment.proxies.serve(
          member, ports.get(member).number(), ports.get(size + member).number());
    }
    return environment;
  }

  private static List<MemberSpec> specs(
      Scenario scenario, HostMachines machines, List<ReservedPort> ports) {
    int size = scenario.members();
    String initial =
        IntStream.range(0, size)
            .mapToObj(i -> "m" + i + "=" + ports.get(i).url())
            .collect(Collectors.joining(","));
    return IntStream.range(0, size)
        .mapToObj(
            i ->
                new MemberSpec(
                        "m" + i,
                        machines.data(i),
                        ports.get(2 * size + i).number(),
                        ports.get(i).number(),
                        initial,
                        "chaos",
                        scenario.flags())
                    .withFlags("--listen-peer-urls=" + ports.get(size + i).url()))
        .toList();
  }

  @Override
  public List<String> endpoints() {
    return members.stream().map(MemberProcess::endpoint).toList();
  }

  @Override
  public void start(int member) {
    members.get(member).start();
  }

  @Override
  public boolean isRunning(int member) {
    return members.get(member).isAlive();
  }

  @Override
  public void kill(int member) {
    members.get(member).kill();
  }

  @Override
  public void terminate(int member) {
    members.get(member).stop();
  }

  @Override
  public void pause(int member) {
    members.get(member).pause();
  }

  @Override
  public boolean isPaused(int member) {
    return members.get(member).isPaused();
  }

  @Override
  public void resume(int member) {
    members.get(member).resume();
  }

  @Override
  public OptionalInt exitCode(int member) {
    return members.get(member).exitCode();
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
    return Footprints.of(members.get(member).pid(), members.get(member).spec().dataDir());
  }

  @Override
  public Optional<String> lacks(FaultKind kind) {
    if (kind == FaultKind.LOSE_DISK && program instanceof Program.Etcd) {
      return Optional.of("etcd needs an operator after it loses its data");
    }
    return machines.lacks(kind);
  }

  @Override
  public Machines machines() {
    return machines;
  }

  @Override
  public String peerUrl(int member) {
    return members.get(member).spec().peerUrl();
  }

  @Override
  public void startAlone(int member) {
    var process = members.get(member);
    var spec = process.spec();
    process.respecify(spec.withFlags("--force-new-cluster"));
    process.start();
    // Left in place it would throw out the members that join later.
    process.respecify(spec);
  }

  @Override
  public void wipe(int member) {
    try (Stream<Path> files = Files.walk(members.get(member).spec().dataDir())) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
      machines.renew(member);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void renew(int member, List<Integer> cluster) {
    wipe(member);
    String known =
        cluster.stream()
            .map(other -> members.get(other).spec())
            .map(other -> other.name() + "=" + other.peerUrl())
            .collect(Collectors.joining(","));
    var joining =
        members
            .get(member)
            .spec()
            .withInitialCluster(known)
            .withFlags("--initial-cluster-state=existing");
    members.set(member, process(member, joining, members.get(member).log()));
  }

  @Override
  public Links links() {
    return proxies;
  }

  @Override
  public Path log(int member) {
    return members.get(member).log();
  }

  @Override
  public void close() {
    members.forEach(MemberProcess::close);
    proxies.close();
    ports.forEach(ReservedPort::close);
    machines.close();
  }
}
