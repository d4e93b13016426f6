package dev.keelson.embedded;

import dev.keelson.machine.net.ReservedPort;
import dev.keelson.machine.work.Workers;
import dev.keelson.raft.RaftStatus;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.Machine;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Members that run in this JVM, which requires Java 21. */
final class LocalMembers implements Members {
  private static final Path IN_MEMORY = Path.of("/keelson");

  private final ClusterSettings settings;
  private final Ports ports;
  private final Optional<Certificates> certificates;
  private final Links links = new Links();
  private final List<EmbeddedMember> members;

  private LocalMembers(ClusterSettings settings, Ports ports, Optional<Certificates> certificates) {
    this.settings = settings;
    this.ports = ports;
    this.certificates = certificates;
    this.members =
        IntStream.range(0, settings.members())
            .mapToObj(this::config)
            .map(config -> new EmbeddedMember(config, machine(config)))
            .toList();
  }

  /** Reserves the ports and creates the members, without starting them. */
  static Members create(ClusterSettings settings) {
    var ports = Ports.of(settings.members(), settings.directory());
    Optional<Certificates> certificates = Optional.empty();
    try {
      if (settings.tls()) {
        certificates = Optional.of(Certificates.of(settings.directory()));
      }
      return new LocalMembers(settings, ports, certificates);
    } catch (RuntimeException e) {
      ports.close();
      certificates.ifPresent(Certificates::close);
      throw e;
    }
  }

  /** Gives the member the same disk in each of its runs. */
  private Function<Workers, Machine> machine(ServerConfig config) {
    long heapBytes = Runtime.getRuntime().maxMemory() / settings.members();
    if (settings.directory().isPresent()) {
      return workers -> Machine.shared(config, heapBytes, workers, links);
    }
    var memory = MemoryMachine.of(heapBytes);
    return workers -> memory.with(workers, links);
  }

  private ServerConfig config(int member) {
    var all = new LinkedHashMap<>(settings.flags());
    certificates.ifPresent(made -> made.flags(name(member)).forEach(all::putIfAbsent));
    String client = url(ports.clients().get(member));
    String peer = url(ports.peers().get(member));
    all.put("name", name(member));
    all.put("data-dir", settings.directory().orElse(IN_MEMORY).resolve(name(member)).toString());
    all.put("listen-client-urls", client);
    all.put("advertise-client-urls", client);
    all.put("listen-peer-urls", peer);
    all.put("initial-advertise-peer-urls", peer);
    all.put(
        "initial-cluster",
        IntStream.range(0, settings.members())
            .mapToObj(each -> name(each) + "=" + url(ports.peers().get(each)))
            .collect(Collectors.joining(",")));
    try {
      return ServerConfig.of(
          all.entrySet().stream()
              .map(flag -> "--" + flag.getKey() + "=" + flag.getValue())
              .toArray(String[]::new));
    } catch (ConfigException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private String url(ReservedPort port) {
    return (settings.tls() ? "https://" : "http://") + port.endpoint();
  }

  private static String name(int member) {
    return "m" + member;
  }

  @Override
  public List<String> endpoints() {
    return ports.clients().stream()
        .map(port -> settings.tls() ? url(port) : port.endpoint())
        .toList();
  }

  @Override
  public List<String> clientFiles() {
    return certificates.stream()
        .map(Certificates::client)
        .flatMap(own -> Stream.of(own.authority(), own.certificate(), own.key()))
        .map(Path::toString)
        .toList();
  }

  @Override
  public void start(int member) {
    members.get(member).start();
  }

  @Override
  public void stop(int member) {
    members.get(member).stop();
  }

  @Override
  public void kill(int member) {
    members.get(member).kill();
  }

  @Override
  public void pause(int member) {
    members.get(member).pause();
  }

  @Override
  public void resume(int member) {
    members.get(member).resume();
  }

  @Override
  public boolean isUp(int member) {
    return members.get(member).isUp();
  }

  @Override
  public boolean campaign(int member) {
    return members.get(member).server().map(KeelsonServer::stand).orElse(false);
  }

  @Override
  public int leader() {
    return IntStream.range(0, members.size())
        .filter(this::isFollowedByMost)
        .findFirst()
        .orElse(NO_LEADER);
  }

  private boolean isFollowedByMost(int candidate) {
    Optional<RaftStatus> status = members.get(candidate).status().filter(RaftStatus::isLeader);
    if (status.isEmpty()) {
      return false;
    }
    var leader = status.get();
    long followers =
        members.stream()
            .flatMap(member -> member.status().stream())
            .filter(other -> other.term() == leader.term() && other.leaderId() == leader.id())
            .count();
    return followers > members.size() / 2;
  }

  @Override
  public boolean allServe() {
    boolean complete = members.stream().allMatch(EmbeddedMember::isServing);
    return members.stream()
        .filter(EmbeddedMember::isServing)
        .flatMap(member -> member.server().stream())
        .allMatch(server -> serves(server, complete));
  }

  private static boolean serves(KeelsonServer server, boolean complete) {
    var status = server.status();
    return status.hasLeader()
        && status.appliedIndex() >= status.commitIndex()
        && (!complete || server.knowsAll());
  }

  @Override
  public String status() {
    return members.stream().map(EmbeddedMember::status).toList().toString();
  }

  @Override
  public void cut(int from, int to) {
    links.cut(members.get(from).id(), members.get(to).id());
  }

  @Override
  public void heal() {
    links.heal();
  }

  @Override
  public long lostMessages() {
    return links.lostMessages();
  }

  @Override
  public void close() {
    members.forEach(EmbeddedMember::kill);
    ports.close();
    certificates.ifPresent(Certificates::close);
  }
}
