package dev.keelson.client;

import dev.keelson.api.net.Hosts;
import dev.keelson.client.Transport.KeepAlive;
import io.grpc.ManagedChannel;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The members' endpoints, used in turn. Those with recent failures are used only if no other is
 * left. Thread-safe.
 */
final class EndpointPool implements AutoCloseable {
  private final ClientConfig config;
  private final IoLoop loop;
  private final Transport transport;
  private final AtomicInteger turn = new AtomicInteger();
  private volatile List<Endpoint> endpoints;
  private volatile boolean closed;

  EndpointPool(ClientConfig config, Transport transport, IoLoop loop) {
    this.config = config;
    this.transport = transport;
    this.loop = loop;
    List<String> names = config.endpoints().endpoints();
    if (names.isEmpty()) {
      throw new IllegalArgumentException("at least one endpoint is required");
    }
    endpoints = merged(List.of(), names);
  }

  /** Refreshes the endpoints from time to time. */
  void refreshRegularly() {
    loop.after(config.timing().endpointRefresh(), this::refreshAside);
  }

  int size() {
    return endpoints.size();
  }

  List<Endpoint> all() {
    return endpoints;
  }

  /**
   * The next endpoint without recent failures. If there is none, the one whose waiting time ends
   * first.
   */
  Endpoint next() {
    List<Endpoint> all = endpoints;
    long now = loop.nanoTime();
    int start = turn.getAndIncrement();
    Endpoint best = all.get(Math.floorMod(start, all.size()));
    for (int i = 0; i < all.size() && best.restNanos(now) > 0; i++) {
      Endpoint candidate = all.get(Math.floorMod(start + i, all.size()));
      if (candidate.restNanos(now) < best.restNanos(now)) {
        best = candidate;
      }
    }
    return best;
  }

  /** The endpoint of this name, for a call to a particular member. */
  Endpoint named(String name) {
    String wanted = Address.parse(name).authority();
    return endpoints.stream()
        .filter(endpoint -> endpoint.name().equals(wanted))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    name + " is not one of the client's endpoints " + endpoints));
  }

  private void refreshAside() {
    try {
      config.executor().execute(this::refresh);
    } catch (RejectedExecutionException e) {
      log().log(Level.WARNING, "failed to refresh endpoints: the executor rejected the task");
      refreshRegularly();
    }
  }

  private void refresh() {
    List<String> names = List.of();
    try {
      names = config.endpoints().endpoints();
    } catch (RuntimeException e) {
      log().log(Level.WARNING, "failed to refresh endpoints: {0}", e.getMessage());
    }
    List<String> found = names;
    loop.execute(() -> replace(found));
  }

  private void replace(List<String> names) {
    if (closed) {
      return;
    }
    try {
      if (!names.isEmpty()) {
        List<Endpoint> before = endpoints;
        List<Endpoint> after = merged(before, names);
        endpoints = after;
        // Their calls under way may finish.
        before.stream()
            .filter(one -> !after.contains(one))
            .forEach(one -> one.channel().shutdown());
      }
    } catch (IllegalArgumentException e) {
      log().log(Level.WARNING, "failed to refresh endpoints: {0}", e.getMessage());
    }
    refreshRegularly();
  }

  private List<Endpoint> merged(List<Endpoint> known, List<String> names) {
    Map<String, Endpoint> byName = new LinkedHashMap<>();
    known.forEach(one -> byName.put(one.name(), one));
    var result = new ArrayList<Endpoint>();
    // Parses all of them first: nothing is opened if one is wrong.
    for (Address address : names.stream().map(this::address).toList()) {
      Endpoint one = byName.get(address.authority());
      if (one == null) {
        one = new Endpoint(address.authority(), connect(address), loop.nanoTime());
        byName.put(one.name(), one);
      }
      if (!result.contains(one)) {
        result.add(one);
      }
    }
    return List.copyOf(result);
  }

  private Address address(String name) {
    Address address = Address.parse(name);
    if (address.secure() && config.tls() == null) {
      throw new IllegalArgumentException(
          name
              + " requires TLS, but the client has no TLS configuration: call the builder's"
              + " tls(...)");
    }
    return address;
  }

  private ManagedChannel connect(Address address) {
    var timing = config.timing();
    var keepAlive = new KeepAlive(timing.keepAlive(), timing.keepAliveTimeout());
    try {
      return transport.connect(address.authority(), keepAlive);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          invalid(address.authority()) + " (" + e.getMessage() + ")", e);
    }
  }

  private static String invalid(String endpoint) {
    return "invalid endpoint '"
        + endpoint
        + "': use host:port or an http or https URL, and pass each endpoint as a separate argument";
  }

  @Override
  public void close() {
    closed = true;
    endpoints.forEach(Endpoint::close);
  }

  /** Waits until the connections are closed, or the time is over. */
  void awaitClosed(Duration limit) {
    long deadline = loop.nanoTime() + limit.toNanos();
    try {
      for (Endpoint one : endpoints) {
        long left = Math.max(0, deadline - loop.nanoTime());
        if (!one.channel().awaitTermination(left, TimeUnit.NANOSECONDS)) {
          log().log(Level.WARNING, "timed out closing the connection to {0}", one);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Created at the first log line: looking up a logger takes longer than a call. */
  private static Logger log() {
    return System.getLogger(EndpointPool.class.getName());
  }

  /**
   * The address of a member.
   *
   * @param authority {@code host:port}
   */
  private record Address(String authority, boolean secure) {
    static Address parse(String text) {
      boolean secure = text.startsWith("https://");
      int from = secure ? "https://".length() : text.startsWith("http://") ? "http://".length() : 0;
      int to = text.endsWith("/") ? text.length() - 1 : text.length();
      String authority = text.substring(Math.min(from, to), to);
      int colon = authority.lastIndexOf(':');
      String port = authority.substring(colon + 1);
      if (colon < 1 || port.isEmpty() || !port.chars().allMatch(Character::isDigit)) {
        throw new IllegalArgumentException(invalid(text));
      }
      // Only a URL escapes the zone of an IPv6 address.
      return new Address(from > 0 ? Hosts.decodeZone(authority) : authority, secure);
    }
  }
}
