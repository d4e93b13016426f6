package dev.keelson.spring.cloud;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.keelson.client.Bytes;
import dev.keelson.client.Codec;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.cloud.client.ServiceInstance;

/** An instance of a service. It is stored as a JSON object with these fields. */
public record KeelsonServiceInstance(
    String service, String host, int port, boolean secure, Map<String, String> metadata)
    implements ServiceInstance {
  static final Codec<KeelsonServiceInstance> CODEC =
      Codec.of(KeelsonServiceInstance::encode, KeelsonServiceInstance::decode);

  /**
   * Validates the address.
   *
   * @throws IllegalArgumentException if the host and the port do not form a URI
   */
  public KeelsonServiceInstance {
    metadata = Map.copyOf(metadata);
    URI unused = URI.create("http://" + authority(host, port));
  }

  private static String authority(String host, int port) {
    return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
  }

  private Bytes encode() {
    var json = new JsonObject();
    json.addProperty("service", service);
    json.addProperty("host", host);
    json.addProperty("port", port);
    json.addProperty("secure", secure);
    var entries = new JsonObject();
    new TreeMap<>(metadata).forEach(entries::addProperty);
    json.add("metadata", entries);
    return Bytes.of(json.toString());
  }

  private static KeelsonServiceInstance decode(Bytes value) {
    var json = JsonParser.parseString(value.utf8()).getAsJsonObject();
    var metadata = new HashMap<String, String>();
    if (json.has("metadata")) {
      json.getAsJsonObject("metadata")
          .asMap()
          .forEach((name, text) -> metadata.put(name, text.getAsString()));
    }
    return new KeelsonServiceInstance(
        json.get("service").getAsString(),
        json.get("host").getAsString(),
        json.get("port").getAsInt(),
        json.has("secure") && json.get("secure").getAsBoolean(),
        metadata);
  }

  @Override
  public String getInstanceId() {
    return authority(host, port);
  }

  @Override
  public String getServiceId() {
    return service;
  }

  @Override
  public String getHost() {
    return host;
  }

  @Override
  public int getPort() {
    return port;
  }

  @Override
  public boolean isSecure() {
    return secure;
  }

  @Override
  public String getScheme() {
    return secure ? "https" : "http";
  }

  @Override
  public URI getUri() {
    return URI.create(getScheme() + "://" + authority(host, port));
  }

  @Override
  public Map<String, String> getMetadata() {
    return metadata;
  }
}
