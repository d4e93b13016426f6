package dev.keelson.testcontainers;

import com.github.dockerjava.api.command.InspectContainerResponse;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/**
 * A container that runs a single-member Keelson cluster. The member serves requests when {@link
 * #start} returns. For several members, use {@link KeelsonContainerCluster}.
 *
 * <pre>{@code
 * try (var store = new KeelsonContainer()) {
 *   store.start();
 *   var client = KeelsonClient.connect(store.endpoint());
 * }
 * }</pre>
 */
public final class KeelsonContainer extends GenericContainer<KeelsonContainer> {
  /**
   * The default image name. {@code docker compose build} builds this image from Keelson's
   * Dockerfile.
   */
  public static final String IMAGE = "keelson:local";

  static final int CLIENT_PORT = 2379;
  static final int PEER_PORT = 2380;
  static final Duration STARTS_WITHIN = Duration.ofMinutes(2);

  private volatile @Nullable InspectContainerResponse restarted;

  /** Creates a container from the default image, {@link #IMAGE}. */
  public KeelsonContainer() {
    this(DockerImageName.parse(IMAGE));
  }

  /** Creates a container from the given image, which must be built from Keelson's Dockerfile. */
  public KeelsonContainer(DockerImageName image) {
    super(image);
    withExposedPorts(CLIENT_PORT);
    withFlag("listen-client-urls", "http://0.0.0.0:" + CLIENT_PORT);
    withFlag("advertise-client-urls", "http://localhost:" + CLIENT_PORT);
    waitingFor(Wait.forHttp("/readyz").forPort(CLIENT_PORT).withStartupTimeout(STARTS_WITHIN));
  }

  /**
   * Sets a server flag.
   *
   * @param name the flag name without leading dashes
   */
  public KeelsonContainer withFlag(String name, String value) {
    return withEnv("KEELSON_" + name.toUpperCase(Locale.ROOT).replace('-', '_'), value);
  }

  /**
   * Returns the client endpoint that is reachable from the host, as {@code host:port}. The
   * container must be started.
   */
  public String endpoint() {
    return getHost() + ":" + getMappedPort(CLIENT_PORT);
  }

  /** Starts the stopped container again, with its data. Docker maps its ports again. */
  void startAgain() {
    getDockerClient().startContainerCmd(getContainerId()).exec();
    restarted = getCurrentContainerInfo();
  }

  @Override
  public InspectContainerResponse getContainerInfo() {
    var latest = restarted;
    return latest != null && latest.getId().equals(getContainerId())
        ? latest
        : super.getContainerInfo();
  }
}
