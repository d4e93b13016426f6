package dev.keelson.testcontainers;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.testcontainers.containers.Network;
import org.testcontainers.lifecycle.Startable;
import org.testcontainers.lifecycle.Startables;
import org.testcontainers.utility.DockerImageName;

/**
 * Several members in containers, on their own network. All serve once {@link #start} has returned.
 */
public final class KeelsonContainerCluster implements Startable {
  private final Network network = Network.newNetwork();
  private final List<KeelsonContainer> members;

  /**
   * A cluster of the image {@link KeelsonContainer#IMAGE}.
   *
   * @param members their number; an odd one is best
   */
  public KeelsonContainerCluster(int members) {
    this(DockerImageName.parse(KeelsonContainer.IMAGE), members);
  }

  /** A cluster of another image that was built from this project's Dockerfile. */
  public KeelsonContainerCluster(DockerImageName image, int members) {
    if (members < 1) {
      throw new IllegalArgumentException("a cluster of " + members);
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

  /** Sets a flag of the server for all members. */
  public KeelsonContainerCluster withFlag(String name, String value) {
    members.forEach(member -> member.withFlag(name, value));
    return this;
  }

  /** The containers, for example to pause them; in the order of {@link #endpoints}. */
  public List<KeelsonContainer> members() {
    return members;
  }

  /** The client endpoints for this machine, as {@code host:port}. */
  public List<String> endpoints() {
    return members.stream().map(KeelsonContainer::endpoint).toList();
  }

  /** Starts all members together, since none serves before a majority runs. */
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
