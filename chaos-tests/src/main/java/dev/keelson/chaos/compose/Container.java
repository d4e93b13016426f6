package dev.keelson.chaos.compose;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.keelson.chaos.harness.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A container at one moment.
 *
 * @param pid 0 unless the container is running or paused
 * @param isTemporary whether Docker removes it when it exits
 * @param addresses by network; empty if it is stopped, or uses the network of the host or of
 *     another container
 * @param metricsPort the port without TLS that the image's health check uses
 */
record Container(
    String id,
    String name,
    Map<String, String> labels,
    long pid,
    boolean isPaused,
    boolean isTemporary,
    String networkMode,
    Map<String, List<String>> addresses,
    String metricsPort) {
  static final String PROJECT = "com.docker.compose.project";
  static final String MEMBER = "dev.keelson.member";

  private static final String PORT_VARIABLE = "HEALTH_PORT=";

  /** Reads the output of {@code docker inspect}. */
  static Container parse(String json) {
    JsonObject root = JsonParser.parseString(json).getAsJsonObject();
    JsonObject state = root.getAsJsonObject("State");
    JsonObject config = root.getAsJsonObject("Config");
    long pid = state.get("Pid").getAsLong();
    var labels = new TreeMap<String, String>();
    fields(config.get("Labels")).forEach((key, value) -> labels.put(key, value.getAsString()));
    var addresses = new TreeMap<String, List<String>>();
    for (var network : fields(root.getAsJsonObject("NetworkSettings").get("Networks")).entrySet()) {
      List<String> own =
          Stream.of("IPAddress", "GlobalIPv6Address")
              .map(field -> network.getValue().getAsJsonObject().get(field).getAsString())
              .filter(address -> !address.isEmpty())
              .toList();
      if (pid != 0 && !own.isEmpty()) {
        addresses.put(network.getKey(), own);
      }
    }
    String port = "2379";
    if (config.get("Env").isJsonArray()) {
      for (JsonElement variable : config.getAsJsonArray("Env")) {
        if (variable.getAsString().matches(PORT_VARIABLE + "\\d+")) {
          port = variable.getAsString().substring(PORT_VARIABLE.length());
        }
      }
    }
    return new Container(
        root.get("Id").getAsString(),
        root.get("Name").getAsString().substring(1),
        labels,
        pid,
        state.get("Paused").getAsBoolean(),
        root.getAsJsonObject("HostConfig").get("AutoRemove").getAsBoolean(),
        root.getAsJsonObject("HostConfig").get("NetworkMode").getAsString(),
        addresses,
        port);
  }

  private static Map<String, JsonElement> fields(JsonElement object) {
    return object.isJsonObject() ? object.getAsJsonObject().asMap() : Map.of();
  }

  String label(String key) {
    return labels.getOrDefault(key, "");
  }

  String service() {
    return label("com.docker.compose.service");
  }

  boolean isMember() {
    return label(MEMBER).equals("true");
  }

  /** True for a paused container too. */
  boolean isRunning() {
    return pid != 0;
  }

  /** Rules in a shared network namespace would affect the host, or another container. */
  boolean hasOwnNetwork() {
    return !addresses.isEmpty();
  }

  boolean usesNetworkOf(Container other) {
    return networkMode.equals("container:" + other.id)
        || networkMode.equals("container:" + other.name);
  }

  /** The process ID could have been reused, or could come from a daemon on another host. */
  private boolean ownsProcess() {
    try {
      return Files.readString(Path.of("/proc/" + pid + "/cgroup")).contains(id);
    } catch (IOException e) {
      return false;
    }
  }

  NetworkNamespace network() {
    if (!ownsProcess()) {
      throw new IllegalStateException(
          "process %d on this Docker host does not belong to %s".formatted(pid, name));
    }
    return new NetworkNamespace(pid);
  }

  /** The addresses of this container in the networks that it shares with another. */
  List<String> addressesFor(Container other) {
    return addresses.entrySet().stream()
        .filter(network -> other.addresses.containsKey(network.getKey()))
        .flatMap(network -> network.getValue().stream())
        .toList();
  }

  /** Whether a gauge of this member is 1. Partitions do not affect the request. */
  boolean reports(String gauge) {
    return !isPaused
        && ownsProcess()
        && new NetworkNamespace(pid)
            .get(metricsPort, "/metrics")
            .lines()
            .anyMatch(line -> line.matches(gauge + " 1(\\.0)?"));
  }
}
