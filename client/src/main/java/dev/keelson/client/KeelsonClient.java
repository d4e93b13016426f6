package dev.keelson.client;

import java.time.Duration;

/**
 * A client for a Keelson or etcd cluster. This class is thread-safe, so create one client and share
 * it within your application.
 *
 * <p>The client holds one I/O thread and one connection to each endpoint until it is closed.
 *
 * <pre>{@code
 * try (var client = KeelsonClient.connect("10.0.0.1:2379", "10.0.0.2:2379", "10.0.0.3:2379")) {
 *   client.kv().put("greeting", "hello");
 * }
 * }</pre>
 */
public final class KeelsonClient implements AutoCloseable {
  private final Calls calls;
  private final boolean owner;
  private final Namespace namespace;
  private final WatchStreams streams;
  private final LeaseKeepAlives keepAlives;
  private final Duration timeout;
  private final Kv kv;

  KeelsonClient(Calls calls, Namespace namespace) {
    this(
        calls,
        new WatchStreams(calls),
        new LeaseKeepAlives(calls),
        namespace,
        calls.config().timing().call(),
        true);
  }

  private KeelsonClient(
      Calls calls,
      WatchStreams streams,
      LeaseKeepAlives keepAlives,
      Namespace namespace,
      Duration timeout,
      boolean owner) {
    this.timeout = timeout;
    this.calls = calls;
    this.streams = streams;
    this.keepAlives = keepAlives;
    this.owner = owner;
    this.namespace = namespace;
    this.kv = new Kv(calls, new Requests(namespace, timeout));
  }

  /** Returns a builder with default settings and no endpoints. */
  public static ClientBuilder builder() {
    return new ClientBuilder();
  }

  /**
   * Returns a new client for the given endpoints, with default settings. Does not wait for a
   * connection.
   */
  public static KeelsonClient connect(String... endpoints) {
    return builder().endpoints(endpoints).build();
  }

  /** Returns the API for reading and writing keys. */
  public Kv kv() {
    return kv;
  }

  /** Returns the API for watching keys. */
  public Watches watches() {
    return new Watches(streams, namespace, timeout);
  }

  /** Returns the API for granting, renewing and revoking leases. */
  public Leases leases() {
    return new Leases(calls, keepAlives, coordination(), namespace, timeout);
  }

  /** Returns the building blocks of the recipes. */
  public Coordination coordination() {
    return new Coordination(this, calls, streams, namespace);
  }

  /** Returns the API for listing and changing members. */
  public Cluster cluster() {
    return new Cluster(calls);
  }

  /** Returns the API for prefix quotas, a Keelson extension. */
  public Quotas quotas() {
    return new Quotas(calls);
  }

  /** Returns the API for maintenance of individual members. */
  public Maintenance maintenance() {
    return new Maintenance(calls);
  }

  /**
   * Returns the low-level API, which sends and receives the protobuf messages of the etcd v3 API.
   */
  public RawCalls raw() {
    return new RawCalls(calls);
  }

  /**
   * Returns a view of this client that adds another prefix to all keys. The view shares all
   * resources with this client and is closed with it. Closing the view has no effect.
   */
  public KeelsonClient namespace(String prefix) {
    return new KeelsonClient(
        calls, streams, keepAlives, namespace.within(Bytes.of(prefix)), timeout, false);
  }

  /** Returns a view, like {@link #namespace}, whose key and lease calls have another timeout. */
  public KeelsonClient within(Duration callTimeout) {
    return new KeelsonClient(calls, streams, keepAlives, namespace, callTimeout, false);
  }

  /** Returns the state of the connection to the cluster. */
  public Connection connection() {
    return calls.connection();
  }

  /**
   * Ends all waits of recipes immediately. Releases the locks, leaderships and kept keys of this
   * client, and waits up to three seconds for that. Then cancels all calls and watches, closes the
   * connections and stops the I/O thread. Other leases that the client was keeping alive expire
   * after their TTL, unless you close them first.
   *
   * <p>An interrupt does not end the wait for the releases, and the interrupt status remains set.
   * After a timeout, the client still closes, and unreleased keys expire with their leases.
   */
  @Override
  public void close() {
    if (owner) {
      calls.connection().releaseAll();
      streams.close();
      keepAlives.close();
      calls.close();
    }
  }
}
