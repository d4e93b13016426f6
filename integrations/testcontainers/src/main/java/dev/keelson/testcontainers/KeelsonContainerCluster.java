package dev.keelson.testcontainers;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.testcontainers.containers.Network;
import org.testcontainers.lifecycle.Startable;
import org.testcontainers.lifecycle.Startables;
import org.testcontainers.utility.DockerImageName;

/**
 * A Keelson cluster whose members run in containers on a dedicated network. All members serve
 * requests when {@link #start} returns.
 */
public final class KeelsonContainerCluster implements Startable {
  private final Network network = Network.newNetwork();
  private final List<KeelsonContainer> members;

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
            .mapToObj(number -> member(image, name(number), all))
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
    members.forEach(member -> member.withFlag(name, value));
    return this;
  }

  /**
   * Returns the containers in the order of {@link #endpoints}, for example so that a test can pause
   * one.
   */
  public List<KeelsonContainer> members() {
    return members;
  }

  /** Returns the client endpoints that are reachable from the host, as {@code host:port}. */
  public List<String> endpoints() {
    return members.stream().map(KeelsonContainer::endpoint).toList();
  }

  /**
   * Starts all members in parallel, because no member serves requests until a majority is running.
   */
  @Override
  public void start() {
    Startables.deepStart(members).join();
  }

  @Override
  public void stop() {
    members.forEach(KeelsonContainer::stop);
    network.close();
  }
}
