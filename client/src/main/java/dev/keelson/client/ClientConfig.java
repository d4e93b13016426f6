package dev.keelson.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The configuration of a client. */
record ClientConfig(
    EndpointSource endpoints,
    @Nullable Tls tls,
    @Nullable Supplier<CompletableFuture<Credentials>> credentials,
    @Nullable String fixedToken,
    Timing timing,
    boolean replaceConnections,
    Supplier<Transport> transport,
    Executor executor,
    ClientObserver observer) {

  /**
   * The client's timeouts and intervals.
   *
   * @param call the limit of a whole call, retries included
   * @param readAttempt the limit of one attempt at a read, before another member is asked
   * @param keepAlive the silence after which a connection in use is probed
   * @param keepAliveTimeout the limit for the probe's answer
   * @param endpointRefresh how often the endpoints are refreshed
   */
  record Timing(
      Duration call,
      Duration readAttempt,
      Duration keepAlive,
      Duration keepAliveTimeout,
      Duration endpointRefresh) {
    static Timing standard() {
      return new Timing(
          Duration.ofSeconds(15),
          Duration.ofSeconds(5),
          Duration.ofSeconds(10),
          Duration.ofSeconds(5),
          Duration.ofMinutes(1));
    }
  }
}
