package dev.keelson.client.grpc;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.keelson.client.Bytes;
import dev.keelson.client.Codec;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.LeasedKey;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Registers gRPC servers in the format of etcd's Go package {@code naming/endpoints}. */
public final class GrpcEndpoints {
  /** Addresses are unresolved. */
  static final Codec<InetSocketAddress> CODEC =
      Codec.of(GrpcEndpoints::encode, GrpcEndpoints::decode);

  private static final Pattern ADDRESS =
      Pattern.compile("(?:([\\w.-]+)|\\[([\\w.%]*:[\\w:.%]+)]):(\\d{1,5})");
  private static final int MAX_PORT = 65_535;

  private GrpcEndpoints() {}

  /**
   * Creates the key {@code SERVICE/ADDRESS}, which exists until the result is closed or the process
   * exits. If its lease expires during an outage, the key is recreated afterwards.
   *
   * @param address the {@code host:port} at which other processes reach the server
   * @param ttl how long a crashed server remains registered
   * @throws IllegalArgumentException if the service is empty or the address is invalid
   * @throws dev.keelson.client.KeelsonException if the first registration fails, including on a
   *     timeout or an interrupt. If the key was written, it is deleted by revoking its lease
   */
  public static LeasedKey register(
      KeelsonClient client, String service, String address, Duration ttl) {
    return client.leases().keepKey(prefix(service).plus(address), encode(parse(address)), ttl);
  }

  static Bytes prefix(String service) {
    if (service.isEmpty()) {
      throw new IllegalArgumentException("service name must not be empty");
    }
    return Bytes.of(service + "/");
  }

  private static Bytes encode(InetSocketAddress address) {
    String host = address.getHostString();
    var value = new JsonObject();
    value.addProperty("Op", 0);
    value.addProperty(
        "Addr", (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort());
    value.add("Metadata", JsonNull.INSTANCE);
    return Bytes.of(value.toString());
  }

  private static InetSocketAddress decode(Bytes value) {
    JsonElement address = JsonNull.INSTANCE;
    for (var field : JsonParser.parseString(value.utf8()).getAsJsonObject().entrySet()) {
      if (field.getKey().equalsIgnoreCase("Addr")) { // Go ignores the case of field names
        address = field.getValue();
      }
    }
    return parse(address.getAsJsonPrimitive().getAsString());
  }

  private static InetSocketAddress parse(String address) {
    Matcher parts = ADDRESS.matcher(address);
    int port = parts.matches() ? Integer.parseInt(parts.group(3)) : 0;
    if (port < 1 || port > MAX_PORT) {
      throw new IllegalArgumentException(
          "invalid address '" + address + "': use host:port, with a port from 1 to 65535");
    }
    String host = parts.group(1) == null ? parts.group(2) : parts.group(1);
    return InetSocketAddress.createUnresolved(host, port);
  }
}
