package dev.keelson.server.observability.tracing;

import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs when the collector stops taking spans, and when it takes them again. */
final class ReportedExporter implements SpanExporter {
  private static final Logger log = LoggerFactory.getLogger(ReportedExporter.class);

  /** Log every failure and every full queue, in a form of their own. */
  private static final List<java.util.logging.Logger> NOISE =
      Stream.of(
              "io.opentelemetry.exporter.internal.grpc.GrpcExporter",
              "io.opentelemetry.sdk.trace.export.BatchSpanProcessor")
          .map(java.util.logging.Logger::getLogger)
          .toList();

  private final SpanExporter exporter;
  private final String address;
  private final AtomicBoolean failing = new AtomicBoolean();

  ReportedExporter(SpanExporter exporter, String address) {
    this.exporter = exporter;
    this.address = address;
    NOISE.forEach(logger -> logger.setLevel(Level.OFF));
  }

  @Override
  public CompletableResultCode export(Collection<SpanData> spans) {
    var result = exporter.export(spans);
    return result.whenComplete(() -> report(result));
  }

  private void report(CompletableResultCode result) {
    boolean failed = !result.isSuccess();
    if (failing.getAndSet(failed) == failed) {
      return;
    }
    if (failed) {
      log.warn(
          "tracing: failed to export spans to the collector at {}; spans are being dropped: {}",
          address,
          reason(result.getFailureThrowable()));
    } else {
      log.info("tracing: the collector at {} accepts spans again", address);
    }
  }

  private static String reason(@Nullable Throwable failure) {
    return failure == null ? "the export timed out" : String.valueOf(failure.getMessage());
  }

  @Override
  public CompletableResultCode flush() {
    return exporter.flush();
  }

  @Override
  public CompletableResultCode shutdown() {
    return exporter.shutdown();
  }
}
