package dev.keelson.server.observability.tracing;

import dev.keelson.server.api.call.CallDecorator;
import dev.keelson.server.config.ServerConfig;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Sends spans of calls to a collector, in batches and on a thread of its own. Calls never wait for
 * it: spans that find the queue full are dropped.
 */
public final class Tracing implements AutoCloseable {
  private static final double MILLION = 1_000_000;
  private static final int MAX_QUEUED_SPANS = 2_048;
  private static final Duration BETWEEN_BATCHES = Duration.ofSeconds(1);
  private static final Duration BATCH_WITHIN = Duration.ofSeconds(5);

  /** A member that stops does not wait for a collector that is gone. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  private final SdkTracerProvider provider;
  private final Duration closeTimeout;

  private Tracing(SdkTracerProvider provider, Duration closeTimeout) {
    this.closeTimeout = closeTimeout;
    this.provider = provider;
  }

  /** Traces calls from now on; the collector is connected to with the first span. */
  public static Tracing start(ServerConfig.Tracing setting) {
    return start(setting, BATCH_WITHIN, CLOSE_TIMEOUT);
  }

  static Tracing start(
      ServerConfig.Tracing setting, Duration exportTimeout, Duration closeTimeout) {
    var collector =
        OtlpGrpcSpanExporter.builder()
            .setEndpoint("http://" + setting.address())
            .setTimeout(exportTimeout)
            .setComponentLoader(CollectorConnection.loader())
            .build();
    var batches =
        BatchSpanProcessor.builder(new ReportedExporter(collector, setting.address()))
            .setMaxQueueSize(MAX_QUEUED_SPANS)
            .setScheduleDelay(BETWEEN_BATCHES)
            .setExporterTimeout(exportTimeout)
            .build();
    return new Tracing(
        SdkTracerProvider.builder()
            .setResource(resource(setting))
            .setSampler(Sampler.parentBased(sampler(setting.samplesPerMillion())))
            .addSpanProcessor(batches)
            .build(),
        closeTimeout);
  }

  private static Resource resource(ServerConfig.Tracing setting) {
    var names = Attributes.builder();
    names.put(AttributeKey.stringKey("service.name"), setting.serviceName());
    if (!setting.instanceId().isEmpty()) {
      names.put(AttributeKey.stringKey("service.instance.id"), setting.instanceId());
    }
    return Resource.getDefault().merge(Resource.create(names.build()));
  }

  /** For calls that no client traces. */
  private static Sampler sampler(int perMillion) {
    return perMillion == 0 ? Sampler.alwaysOff() : Sampler.traceIdRatioBased(perMillion / MILLION);
  }

  /** What makes spans of the calls of a port. */
  public CallDecorator calls() {
    return new TracedCalls(provider.get("dev.keelson.server"));
  }

  /** Sends what is left, if the collector takes it at once. */
  @Override
  public void close() {
    provider.shutdown().join(closeTimeout.toMillis(), TimeUnit.MILLISECONDS);
  }
}
