package dev.keelson.embedded;

import dev.keelson.machine.net.ReservedPort;
import dev.keelson.machine.work.Workers;
import dev.keelson.server.Machine;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A builder for {@link EmbeddedCluster}. This class is not thread-safe. */
public final class EmbeddedClusterBuilder {
  private static final Path IN_MEMORY = Path.of("/keelson");

  /** Flags that the cluster sets itself. */
  private static final Set<String> OWN_FLAGS =
      Set.of(
          "name",
          "data-dir",
          "wal-dir",
          "listen-client-urls",
          "advertise-client-urls",
          "listen-peer-urls",
          "initial-advertise-peer-urls",
          "initial-cluster",
          "initial-cluster-state");

  private int members = 1;
  private Optional<Path> directory = Optional.empty();
  private boolean tls;
  private Duration patience = Duration.ofSeconds(60);
  private final Map<String, String> flags = new LinkedHashMap<>();

  EmbeddedClusterBuilder() {
    // The members share this JVM with each other and with the program, so each gets less memory
    // than a server of its own would.
    flag("block-cache-bytes", Integer.toString(16 << 20));
    flag("memtable-bytes", Integer.toString(16 << 20));
    flag("wal-segment-bytes", Integer.toString(16 << 20));
    // A browser on the same machine reaches the members' ports.
    flag("cors", "loopback");
  }

  /**
   * Sets the number of members, which should be odd. The default is 1.
   *
   * @throws IllegalArgumentException if {@code count} is not positive
   */
  public EmbeddedClusterBuilder members(int count) {
    if (count < 1) {
      throw new IllegalArgumentException("a cluster needs at least one member, but got " + count);
    }
    this.members = count;
    return this;
  }

  /**
   * Stores the data in the given directory instead of in memory. A cluster that is later started in
   * that directory, with the same number of members, has the same data and ports.
   */
  public EmbeddedClusterBuilder onDisk(Path data) {
    this.directory = Optional.of(data);
    return this;
  }

  /**
   * Enables mutual TLS for all connections, with certificates generated for this cluster. Clients
   * must present the {@linkplain EmbeddedCluster#clientCertificate client certificate}.
   *
   * <p>Flags set with {@link #flag} take precedence. With {@code client-cert-auth=false}, client
   * certificates are still required but do not identify users.
   */
  public EmbeddedClusterBuilder tls() {
    this.tls = true;
    return this;
  }

  /**
   * Sets a server flag for all members.
   *
   * @param name the flag name without leading dashes, such as {@code "auto-compaction-retention"}
   * @throws IllegalArgumentException if the cluster manages the flag itself, as it does for names,
   *     directories and URLs
   */
  public EmbeddedClusterBuilder flag(String name, String value) {
    if (OWN_FLAGS.contains(name)) {
      throw new IllegalArgumentException(
          "cannot set a flag that the embedded cluster manages: --" + name);
    }
    flags.put(name, value);
    return this;
  }

  /** Sets the timeout of the cluster's methods that wait. The default is one minute. */
  public EmbeddedClusterBuilder patience(Duration limit) {
    this.patience = limit;
    return this;
  }

  /**
   * Starts the members and waits until they serve requests.
   *
   * @throws EmbeddedException if a member fails to start, in which case all members are stopped
   * @throws IllegalArgumentException if a flag is invalid
   */
  public EmbeddedCluster start() {
    var ports = Ports.of(members, directory);
    var links = new Links();
    var certificates = certificates(ports);
    var cluster =
        new EmbeddedCluster(
            membersOn(ports, links, certificates), ports, links, certificates, patience.toNanos());
    try {
      cluster.begin();
      return cluster;
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  private Optional<Certificates> certificates(Ports ports) {
    try {
      return tls ? Optional.of(Certificates.of(directory)) : Optional.empty();
    } catch (EmbeddedException e) {
      ports.close();
      throw e;
    }
  }

  private List<EmbeddedMember> membersOn(
      Ports ports, Links links, Optional<Certificates> certificates) {
    try {
      return makeMembers(ports, links, certificates);
    } catch (RuntimeException e) {
      ports.close();
      certificates.ifPresent(Certificates::close);
      throw e;
    }
  }

  private List<EmbeddedMember> makeMembers(
      Ports ports, Links links, Optional<Certificates> certificates) {
    long heapBytes = Runtime.getRuntime().maxMemory() / members;
    var made = new ArrayList<EmbeddedMember>();
    for (int member = 0; member < members; member++) {
      var config = config(member, ports, certificates);
      made.add(new EmbeddedMember(config, machine(config, heapBytes, links)));
    }
    return made;
  }

  /** Gives the member the same disk in each of its runs. */
  private Function<Workers, Machine> machine(ServerConfig config, long heapBytes, Links links) {
    if (directory.isPresent()) {
      return workers -> Machine.shared(config, heapBytes, workers, links);
    }
    var memory = MemoryMachine.of(heapBytes);
    return workers -> memory.with(workers, links);
  }

  private ServerConfig config(int member, Ports ports, Optional<Certificates> certificates) {
    var all = new LinkedHashMap<>(flags);
    certificates.ifPresent(made -> made.flags(name(member)).forEach(all::putIfAbsent));
    String client = url(ports.clients().get(member));
    String peer = url(ports.peers().get(member));
    all.put("name", name(member));
    all.put("data-dir", directory.orElse(IN_MEMORY).resolve(name(member)).toString());
    all.put("listen-client-urls", client);
    all.put("advertise-client-urls", client);
    all.put("listen-peer-urls", peer);
    all.put("initial-advertise-peer-urls", peer);
    all.put(
        "initial-cluster",
        IntStream.range(0, members)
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
    return (tls ? "https://" : "http://") + port.endpoint();
  }

  private static String name(int member) {
    return "m" + member;
  }
}
