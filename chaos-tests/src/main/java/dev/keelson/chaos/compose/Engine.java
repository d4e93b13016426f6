package dev.keelson.chaos.compose;

import com.google.gson.Gson;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The Docker Engine API. Paths have no version, so they work with old and new engines. */
final class Engine {
  private static final String SOCKET = "/var/run/docker.sock";

  private Engine() {}

  /** The containers with a label, given as {@code name} or {@code name=value}, sorted by name. */
  static List<Container> containers(String label) {
    String filters = new Gson().toJson(Map.of("label", List.of(label)));
    String query = "json?all=1&filters=" + URLEncoder.encode(filters, StandardCharsets.UTF_8);
    var containers = new ArrayList<Container>();
    for (var listed : JsonParser.parseString(call("GET", query).orElse("[]")).getAsJsonArray()) {
      call("GET", listed.getAsJsonObject().get("Id").getAsString() + "/json")
          .map(Container::parse)
          .ifPresent(containers::add);
    }
    containers.sort(Comparator.comparing(Container::name));
    return containers;
  }

  /** Runs an action, such as {@code pause}. Does nothing if the container has been removed. */
  static void post(Container container, String action) {
    var _ = call("POST", container.id() + "/" + action);
  }

  /** Empty for a container that does not exist. */
  private static Optional<String> call(String method, String path) {
    // With HTTP/1.0, the response is not chunked, and ends with the connection.
    String request = method + " /containers/" + path + " HTTP/1.0\r\nHost: docker\r\n\r\n";
    try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(SOCKET))) {
      Channels.newOutputStream(channel).write(request.getBytes(StandardCharsets.UTF_8));
      byte[] bytes = Channels.newInputStream(channel).readAllBytes();
      String response = new String(bytes, StandardCharsets.UTF_8);
      String body = response.substring(response.indexOf("\r\n\r\n") + 1).strip();
      if (response.matches("(?s)HTTP/\\S+ (2..|304).*")) {
        return Optional.of(body);
      }
      if (body.contains("No such container")) {
        return Optional.empty();
      }
      throw new IllegalStateException("Docker refused %s %s: %s".formatted(method, path, body));
    } catch (IOException e) {
      throw new IllegalStateException("failed to reach Docker at " + SOCKET + ": " + e, e);
    }
  }
}
