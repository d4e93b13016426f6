package dev.keelson.testcontainers;

import com.github.dockerjava.api.DockerClient;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** One member over all its restarts. One change at a time. */
final class ContainerMember {
  private static final int STOP_SECONDS = 30;
  private static final int RESPONSE_MILLIS = 3_000;

  private final KeelsonContainer container;
  private final Routes routes;

  ContainerMember(KeelsonContainer container) {
    this.container = container;
    this.routes = new Routes(container);
  }

  KeelsonContainer container() {
    return container;
  }

  Routes routes() {
    return routes;
  }

  private DockerClient docker() {
    return container.getDockerClient();
  }

  /** Docker's word for the state, such as {@code running}. */
  private String status() {
    return container.getContainerId() == null
        ? "removed"
        : String.valueOf(container.getCurrentContainerInfo().getState().getStatus());
  }

  boolean isUp() {
    return Set.of("running", "paused").contains(status());
  }

  /** Whether it is up and not paused. */
  boolean isActive() {
    return status().equals("running");
  }

  /** Its address on the cluster's network, which a restart may change. */
  String address() {
    var networks = container.getCurrentContainerInfo().getNetworkSettings().getNetworks().values();
    String own = container.getNetwork().getId();
    return networks.stream()
        .filter(network -> own.equals(network.getNetworkID()))
        .map(network -> network.getIpAddress())
        .findFirst()
        .orElse("");
  }

  void pause() {
    if (isActive()) {
      docker().pauseContainerCmd(container.getContainerId()).exec();
    }
  }

  void resume() {
    if (status().equals("paused")) {
      docker().unpauseContainerCmd(container.getContainerId()).exec();
    }
  }

  void stop() {
    if (isUp()) {
      routes.count();
      resume();
      docker().stopContainerCmd(container.getContainerId()).withTimeout(STOP_SECONDS).exec();
    }
  }

  void kill() {
    if (isUp()) {
      routes.count();
      String id = container.getContainerId();
      docker().killContainerCmd(id).exec();
      docker().waitContainerCmd(id).start().awaitStatusCode(STOP_SECONDS, TimeUnit.SECONDS);
    }
  }

  /** Starts the member, and pauses it long before its JVM can reach a peer. */
  void startPaused() {
    if (container.getContainerId() == null) {
      throw new IllegalStateException(
          "cannot restart a member whose container was removed: start the cluster first, and stop"
              + " members with the cluster's stop(member) or kill(member)");
    }
    container.startAgain();
    routes.reset();
    pause();
  }

  boolean isLive() {
    return get("/livez").isPresent();
  }

  boolean isReady() {
    return get("/readyz").isPresent();
  }

  /** The read proves that a majority follows. Unlike the Status call, neither needs a user. */
  boolean isLeader() {
    return isActive()
        && claimsToLead()
        && get("/readyz/linearizable_read").isPresent()
        && claimsToLead();
  }

  private boolean claimsToLead() {
    return get("/metrics").orElse("").contains("\netcd_server_is_leader 1");
  }

  private Optional<String> get(String path) {
    try {
      var url = URI.create("http://" + container.endpoint() + path).toURL();
      var connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout(RESPONSE_MILLIS);
      connection.setReadTimeout(RESPONSE_MILLIS);
      try (var body = connection.getInputStream()) {
        return Optional.of(new String(body.readAllBytes(), StandardCharsets.UTF_8));
      } finally {
        connection.disconnect();
      }
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
