package dev.keelson.server.observability.metrics;

import dev.keelson.machine.work.ThreadPool;
import dev.keelson.server.api.http.HttpEndpoint;
import dev.keelson.server.api.http.HttpQuery;
import dev.keelson.server.api.http.HttpReply;
import io.micrometer.core.instrument.Clock;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * GET /metrics. A thread of its own ("keelson-metrics") answers scrapes: reading the store's and
 * the JVM's numbers takes milliseconds, which must not block a connection. The registry is created
 * at the first scrape, so that it does not delay the start.
 */
public final class MemberMetrics implements HttpEndpoint, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(MemberMetrics.class);
  private static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";
  private static final int MAX_WAITING = 16;
  private static final long CLOSE_SECONDS = 5;

  private final MetricSources sources;
  private final ThreadPoolExecutor thread =
      ThreadPool.of(
          1,
          MAX_WAITING,
          task -> Thread.ofPlatform().name("keelson-metrics").daemon().unstarted(task));

  // Confined to that thread.
  private Optional<Made> made = Optional.empty();

  /** The registry, and the counters that it cannot write. */
  private record Made(
      PrometheusMeterRegistry registry, List<MetricFamilies.BareCounter> bareCounters) {}

  public MemberMetrics(MetricSources sources) {
    this.sources = sources;
  }

  @Override
  public void answer(HttpQuery query) {
    try {
      thread.execute(() -> query.reply().accept(scrape()));
    } catch (RejectedExecutionException e) {
      query
          .reply()
          .accept(
              failure(
                  503,
                  "too many scrapes are pending, no thread can start, or the member is shutting"
                      + " down\n"));
    }
  }

  private HttpReply scrape() {
    try {
      var current = made.orElseGet(this::make);
      made = Optional.of(current);
      var text = new StringBuilder(current.registry.scrape());
      current.bareCounters.forEach(counter -> text.append(counter.text()));
      return new HttpReply(200, CONTENT_TYPE, text.toString(), Map.of());
    } catch (RuntimeException e) {
      log.error("failed to collect metrics", e);
      return failure(500, "failed to collect metrics: " + e + "\n");
    }
  }

  private static HttpReply failure(int status, String text) {
    return new HttpReply(status, "text/plain; charset=utf-8", text, Map.of());
  }

  private Made make() {
    var registry =
        new PrometheusMeterRegistry(
            PrometheusConfig.DEFAULT, new PrometheusRegistry(), Clock.SYSTEM);
    // Two meters of one name are a bug; Micrometer would drop one silently.
    registry.throwExceptionOnRegistrationFailure();
    var families = new MetricFamilies(registry.getPrometheusRegistry());
    new ServerMeters(sources).register(families);
    new StoreMeters(sources).register(families);
    new QuotaMeters(sources.store(), sources.calls().rates(), sources.clusterSeconds())
        .register(families);
    new AddressMeters(sources).register(families);
    new NetworkMeters(sources).register(families);
    new RpcMeters(sources.calls()).register(families);
    new StageMeters(sources).register(families, registry);
    new CertificateMeters(sources.certificates(), sources.epochSeconds()).register(families);
    new AuditMeters(sources.audit()).register(families);
    new ProtectionMeters(sources.config()).register(families);
    new UsageMeters(
            Optional.of(sources.usage()).filter(unused -> sources.config().metrics().prefixes()))
        .register(families);
    new CacheMeters(sources.store(), sources.config()).register(families);
    new EngineMeters(sources.store()).register(registry);
    new ProcessMeters(sources.memoryBytes()).register(families, registry);
    families.gauge(
        "keelson_clock_seconds",
        "Wall clock of the member in seconds since the Unix epoch.",
        sources.epochSeconds()::getAsLong);
    return new Made(registry, new ArrayList<>(families.bareCounters()));
  }

  /** Ends the scrape under way, so that the store can be closed after it. */
  @Override
  public void close() {
    thread.shutdownNow();
    try {
      thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    made.ifPresent(current -> current.registry.close());
  }
}
