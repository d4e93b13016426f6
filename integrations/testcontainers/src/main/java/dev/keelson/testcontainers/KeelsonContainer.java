package dev.keelson.testcontainers;

import java.time.Duration;
import java.util.Locale;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/**
 * A member in a container. It is a whole cluster by itself; for several members use {@link
 * KeelsonContainerCluster}. It serves once {@link #start} has returned.
 *
 * <pre>{@code
 * try (var store = new KeelsonContainer()) {
 *   store.start();
 *   var client = KeelsonClient.connect(store.endpoint());
 * }
 * }</pre>
 */
public final class KeelsonContainer extends GenericContainer<KeelsonContainer> {
  /** The image that {@code docker compose build} creates from this project's Dockerfile. */
  public static final String IMAGE = "keelson:local";

  static final int CLIENT_PORT = 2379;
  static final int PEER_PORT = 2380;
  private static final Duration STARTS_WITHIN = Duration.ofMinutes(2);

  /** A member of the image {@link #IMAGE}. */
  public KeelsonContainer() {
    this(DockerImageName.parse(IMAGE));
  }

  /** A member of another image that was built from this project's Dockerfile. */
  public KeelsonContainer(DockerImageName image) {
    super(image);
    withExposedPorts(CLIENT_PORT);
    withFlag("listen-client-urls", "http://0.0.0.0:" + CLIENT_PORT);
    withFlag("advertise-client-urls", "http://localhost:" + CLIENT_PORT);
    waitingFor(Wait.forHttp("/readyz").forPort(CLIENT_PORT).withStartupTimeout(STARTS_WITHIN));
  }

  /**
   * Sets a flag of the server.
   *
   * @param name as in the documentation, without the leading dashes
   */
  public KeelsonContainer withFlag(String name, String value) {
    return withEnv("KEELSON_" + name.toUpperCase(Locale.ROOT).replace('-', '_'), value);
  }

  /**
   * The client endpoint for this machine, as {@code host:port}; known once the container is
   * started.
   */
  public String endpoint() {
    return getHost() + ":" + getMappedPort(CLIENT_PORT);
  }
}
