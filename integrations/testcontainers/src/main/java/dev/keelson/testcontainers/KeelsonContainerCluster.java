package dev.keelson.testcontainers;

import dev.keelson.faults.ClientLink;
import dev.keelson.faults.ClientLinks;
import dev.keelson.faults.TestCluster;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.testcontainers.containers.Network;
import org.testcontainers.lifecycle.Startable;
import org.testcontainers.lifecycle.Startables;
import org.testcontainers.utility.DockerImageName;

/**
 * A Keelson cluster whose members run in containers on a dedicated network. All members serve
 * requests when {@link #start} returns.
 *
 * <p>You can stop, kill, pause and partition members, and cut off a client. A partition runs a
 * short-lived container of the same image with the capability {@code NET_ADMIN}. The members get no
 * extra privilege. Methods that wait throw {@link IllegalStateException} after two minutes, or if
 * the thread is interrupted. Fault injection is thread-safe.
 */
public final class KeelsonContainerCluster implements Startable, TestCluster {
  private static final long POLL_NANOS = 50_000_000;

  private final Network network = Network.newNetwork();
  private final List<ContainerMember> members;
  private final Set<Cut> cuts = new HashSet<>();
  private final ClientLinks clientLinks = new ClientLinks();

  private record Cut(int from, int to) {}

  /**
   * Creates a cluster from the default image, {@link KeelsonContainer#IMAGE}.
   *
   * @param members the number of members, which should be odd
   */
  public KeelsonContainerCluster(int members) {
    this(DockerImageName.parse(KeelsonContainer.IMAGE), members);
  }

  /**
   * Creates a cluster from the given image, which must be built from Keelson's Dockerfile.
   *
   * @throws IllegalArgumentException if {@code members} is not positive
   */
  public KeelsonContainerCluster(DockerImageName image, int members) {
    if (members < 1) {
      throw new IllegalArgumentException("a cluster needs at least one member, but got " + members);
    }
    String all =
        IntStream.rangeClosed(1, members)
            .mapToObj(number -> name(number) + "=" + peerUrl(name(number)))
            .collect(Collectors.joining(","));
    this.members =
        IntStream.rangeClosed(1, members)
            .mapToObj(number -> new ContainerMember(member(image, name(number), all)))
            .toList();
  }

  private KeelsonContainer member(DockerImageName image, String name, String all) {
    return new KeelsonContainer(image)
        .withNetwork(network)
        .withNetworkAliases(name)
        .withFlag("name", name)
        .withFlag("advertise-client-urls", "http://" + name + ":" + KeelsonContainer.CLIENT_PORT)
        .withFlag("listen-peer-urls", peerUrl("0.0.0.0"))
        .withFlag("initial-advertise-peer-urls", peerUrl(name))
        .withFlag("initial-cluster", all);
  }

  private static String name(int number) {
    return "m" + number;
  }

  private static String peerUrl(String host) {
    return "http://" + host + ":" + KeelsonContainer.PEER_PORT;
  }

  /** Sets a server flag for all members. */
  public KeelsonContainerCluster withFlag(String name, String value) {
    members().forEach(member -> member.withFlag(name, value));
    return this;
  }

  /** Returns the containers in the order of {@link #endpoints}. */
  public List<KeelsonContainer> members() {
    return members.stream().map(ContainerMember::container).toList();
  }

  /**
   * Returns the client endpoints that are reachable from the host, as {@code host:port}. Docker
   * maps a new port when a member restarts, so a client that outlives a restart needs the endpoints
   * of {@link #newClientLink}.
   */
  @Override
  public List<String> endpoints() {
    return members().stream().map(KeelsonContainer::endpoint).toList();
  }

  @Override
  public int size() {
    return members.size();
  }

  /**
   * Starts all members in parallel, because no member serves requests until a majority is running.
   */
  @Override
  public synchronized void start() {
    Startables.deepStart(members()).join();
  }

  @Override
  public synchronized void stop() {
    cuts.clear();
    clientLinks.close();
    for (var member : members) {
      member.container().stop();
      member.routes().reset();
    }
    network.close();
  }

  @Override
  public synchronized void stop(int member) {
    members.get(member).stop();
  }

  @Override
  public synchronized void kill(int member) {
    members.get(member).kill();
  }

  @Override
  public synchronized void restart(int member) {
    ContainerMember restarted = members.get(member);
    if (!restarted.isUp()) {
      restarted.startPaused();
      try {
        applyCuts();
      } finally {
        restarted.resume();
      }
      await("member " + member + " to start", restarted::isLive);
    }
  }

  @Override
  public synchronized void pause(int member) {
    members.get(member).pause();
  }

  @Override
  public synchronized void resume(int member) {
    members.get(member).resume();
  }

  /**
   * Drops all packets from one member to another. These include TCP acknowledgments, so the other
   * direction soon stalls too.
   */
  @Override
  public synchronized void cut(int from, int to) {
    cuts.add(new Cut(Objects.checkIndex(from, size()), Objects.checkIndex(to, size())));
    applyCuts();
  }

  @Override
  public synchronized void heal() {
    clientLinks.heal();
    cuts.clear();
    applyCuts();
  }

  private void applyCuts() {
    List<String> addresses = members.stream().map(one -> one.isUp() ? one.address() : "").toList();
    for (int member = 0; member < size(); member++) {
      var blocked = new HashSet<String>();
      for (int to = 0; to < size(); to++) {
        if (to != member && cuts.contains(new Cut(member, to)) && !addresses.get(to).isEmpty()) {
          blocked.add(addresses.get(to));
        }
      }
      if (!addresses.get(member).isEmpty()) {
        members.get(member).routes().block(blocked);
      }
    }
  }

  /** Returns the number of IP packets that partitions and cut links have dropped. */
  @Override
  public synchronized long lostMessages() {
    members.stream().filter(ContainerMember::isUp).forEach(member -> member.routes().count());
    return members.stream().mapToLong(member -> member.routes().lostPackets()).sum();
  }

  @Override
  public ClientLink newClientLink() {
    return clientLinks.open(size(), member -> members.get(member).container().endpoint());
  }

  @Override
  public synchronized void restore() {
    heal();
    members.forEach(ContainerMember::resume);
    IntStream.range(0, size()).forEach(this::restart);
    awaitServing();
  }

  @Override
  public boolean isUp(int member) {
    return members.get(member).isUp();
  }

  @Override
  public OptionalInt leader() {
    return IntStream.range(0, size()).filter(member -> members.get(member).isLeader()).findFirst();
  }

  @Override
  public int awaitLeader() {
    await("a leader", () -> leader().isPresent());
    return leader().orElseGet(this::awaitLeader);
  }

  @Override
  public void awaitServing() {
    await(
        "a ready cluster",
        () ->
            leader().isPresent()
                && members.stream()
                    .filter(ContainerMember::isActive)
                    .allMatch(ContainerMember::isReady));
  }

  private static void await(String what, BooleanSupplier condition) {
    long deadline = System.nanoTime() + KeelsonContainer.STARTS_WITHIN.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("timed out waiting for " + what);
      }
      if (Thread.currentThread().isInterrupted()) {
        throw new IllegalStateException("interrupted while waiting for " + what);
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }
}
