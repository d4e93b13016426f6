package dev.keelson.client;

import static java.util.Objects.requireNonNull;

import dev.keelson.client.ClientConfig.Timing;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A builder for {@link KeelsonClient}. This class is not thread-safe. */
public final class ClientBuilder {
  private EndpointSource endpoints = EndpointSource.of(List.of());
  private @Nullable Tls tls;
  private @Nullable Supplier<CompletableFuture<Credentials>> credentials;
  private @Nullable String fixedToken;
  private Timing timing = Timing.standard();
  private boolean replaceConnections = true;
  private @Nullable Supplier<Transport> transport;
  private @Nullable Executor executor;
  private ClientObserver observer = ClientObserver.NONE;
  private Namespace namespace = Namespace.NONE;

  ClientBuilder() {}

  /**
   * Sets the client endpoints of the members, each as {@code host:port} or as an {@code http} or
   * {@code https} URL.
   */
  public ClientBuilder endpoints(String... fixed) {
    return endpoints(EndpointSource.of(List.of(fixed)));
  }

  /** As {@link #endpoints(String...)}, with a list. */
  public ClientBuilder endpoints(List<String> fixed) {
    return endpoints(EndpointSource.of(fixed));
  }

  /** Sets a source of endpoints, which the client queries when it is built and periodically. */
  public ClientBuilder endpoints(EndpointSource source) {
    this.endpoints = source;
    return this;
  }

  /** Sets how often the endpoints are reloaded from their source. The default is one minute. */
  public ClientBuilder endpointRefresh(Duration interval) {
    timing =
        new Timing(
            timing.call(),
            timing.readAttempt(),
            timing.keepAlive(),
            timing.keepAliveTimeout(),
            positive(interval));
    return this;
  }

  /** Enables TLS for all connections. */
  public ClientBuilder tls(Tls material) {
    this.tls = material;
    return this;
  }

  /** Sets the user name and password with which the client logs in. */
  public ClientBuilder credentials(String user, String password) {
    var fixed = new Credentials(requireNonNull(user, "user"), requireNonNull(password, "password"));
    this.credentials = () -> CompletableFuture.completedFuture(fixed);
    return this;
  }

  /**
   * Sets a user whose password may change. The client calls the supplier for each login, on a
   * thread of its own. If the supplier fails, waiting calls throw {@link UnavailableException}.
   */
  public ClientBuilder rotatingCredentials(String user, Supplier<String> password) {
    requireNonNull(user, "user");
    requireNonNull(password, "password");
    this.credentials =
        (TokenSource.Rotating)
            () ->
                CompletableFuture.supplyAsync(
                    () ->
                        new Credentials(
                            user, requireNonNull(password.get(), "the password is null")),
                    task -> BackgroundWork.onNewThread("keelson-password", task));
    return this;
  }

  /**
   * Sets a fixed authentication token, such as an externally signed JWT, to send with every call.
   * The token takes precedence over {@link #credentials} and is never renewed.
   */
  public ClientBuilder token(String token) {
    this.fixedToken = token;
    return this;
  }

  /** Sets a prefix that the client adds to every key. Reads return only keys with this prefix. */
  public ClientBuilder namespace(String prefix) {
    this.namespace = new Namespace(Bytes.of(prefix));
    return this;
  }

  /** Sets the timeout of a call, including all retries. The default is 15 seconds. */
  public ClientBuilder callTimeout(Duration limit) {
    timing =
        new Timing(
            positive(limit),
            timing.readAttempt(),
            timing.keepAlive(),
            timing.keepAliveTimeout(),
            timing.endpointRefresh());
    return this;
  }

  /**
   * Sets the timeout of a single read attempt, after which the client cancels it and tries again.
   * The default is 5 seconds. The client asks another member earlier if the first one fails a
   * health check, or has used a third of the call's timeout.
   */
  public ClientBuilder readAttemptTimeout(Duration limit) {
    timing =
        new Timing(
            timing.call(),
            positive(limit),
            timing.keepAlive(),
            timing.keepAliveTimeout(),
            timing.endpointRefresh());
    return this;
  }

  /**
   * Configures keepalive pings on connections that are in use.
   *
   * @param silence the idle time after which the client sends a ping; 10 seconds by default, which
   *     is also the minimum of the default transport
   * @param timeout how long the client waits for the response before it closes the connection; 5
   *     seconds by default
   */
  public ClientBuilder keepAlive(Duration silence, Duration timeout) {
    timing =
        new Timing(
            timing.call(),
            timing.readAttempt(),
            positive(silence),
            positive(timeout),
            timing.endpointRefresh());
    return this;
  }

  /**
   * Sets whether the client replaces a connection whose member stalls, has no leader or does not
   * serve. A new connection may reach another member, through a load balancer or another address of
   * the host name. The default is true. Disable this to examine one particular member.
   */
  public ClientBuilder replaceConnections(boolean replace) {
    this.replaceConnections = replace;
    return this;
  }

  /**
   * Sets the executor that runs listeners, subscribers and the dependent stages of futures. The
   * client does not shut the executor down.
   *
   * <p>By default, each task runs on a new virtual thread. If the JVM has no virtual threads, the
   * default is a pool of eight threads, which grows to at most 256 while all of them are blocked.
   *
   * <p>If the executor has few threads, its tasks must not wait for other work that needs one of
   * those threads, such as a future from {@link Kv#async} or a listener.
   */
  public ClientBuilder executor(Executor callbacks) {
    this.executor = callbacks;
    return this;
  }

  /**
   * Sets a custom transport. The supplier is called once for each client that is built. A custom
   * transport is responsible for its own encryption and cannot be combined with {@link #tls}.
   */
  public ClientBuilder transport(Supplier<Transport> source) {
    this.transport = source;
    return this;
  }

  /** Replaces all observers with the given one. */
  public ClientBuilder observer(ClientObserver clientObserver) {
    this.observer = clientObserver;
    return this;
  }

  /** Adds an observer, so that metrics and tracing can be combined. */
  public ClientBuilder addObserver(ClientObserver another) {
    this.observer = observer.andThen(another);
    return this;
  }

  /**
   * Builds the client. This method queries the endpoint source but does not wait for a connection.
   * The query runs on the calling thread, and only the source can apply a timeout or react to an
   * interrupt.
   *
   * @throws IllegalArgumentException if there is no endpoint, an endpoint is malformed, or the TLS
   *     configuration is missing, invalid or combined with a custom transport
   * @throws IllegalStateException if the gRPC or protobuf libraries on the class path are unusable
   */
  public KeelsonClient build() {
    Executor callbacks = executor == null ? DefaultExecutor.create() : executor;
    Supplier<Transport> source = transport;
    if (source == null) {
      LibraryCheck.run();
      Tls material = tls;
      source = () -> new NettyTransport(material);
    } else if (tls != null) {
      throw new IllegalArgumentException(
          "tls() cannot be combined with a custom transport; configure TLS in the transport");
    }
    var config =
        new ClientConfig(
            endpoints,
            tls,
            credentials,
            fixedToken,
            timing,
            replaceConnections,
            source,
            callbacks,
            observer);
    return new KeelsonClient(new Calls(config), namespace);
  }

  private static Duration positive(Duration duration) {
    if (duration.isZero() || duration.isNegative()) {
      throw new IllegalArgumentException("duration must be positive: " + duration);
    }
    return duration;
  }
}
