package dev.keelson.client.observe;

import dev.keelson.client.CallReport;
import dev.keelson.client.ClientObserver;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;

/**
 * Creates an OpenTelemetry span for each client call, as a child of the caller's current span. This
 * class is thread-safe and requires {@code io.opentelemetry:opentelemetry-api}.
 *
 * <p>The span records the method, the endpoint of the last attempt, the number of attempts and the
 * status code. For a failed call, the attribute {@code keelson.indefinite} shows whether the call
 * may have modified the store.
 */
public final class TracingObserver implements ClientObserver {
  private final Tracer tracer;

  /** Creates an observer that uses the tracer {@code dev.keelson.client}. */
  public TracingObserver(OpenTelemetry telemetry) {
    this.tracer = telemetry.getTracer("dev.keelson.client");
  }

  @Override
  public Observation callStarted(String method) {
    int slash = method.indexOf('/');
    Span span =
        tracer
            .spanBuilder(method)
            .setSpanKind(SpanKind.CLIENT)
            .setAttribute("rpc.system", "grpc")
            .setAttribute("rpc.service", method.substring(0, Math.max(slash, 0)))
            .setAttribute("rpc.method", method.substring(slash + 1))
            .startSpan();
    return report -> end(span, report);
  }

  private static void end(Span span, CallReport report) {
    span.setAttribute("rpc.grpc.status_code", (long) report.code().number());
    span.setAttribute("keelson.attempts", (long) report.attempts());
    if (!report.endpoint().isEmpty()) {
      span.setAttribute("server.address", report.endpoint());
    }
    if (report.code() != dev.keelson.api.status.StatusCode.OK) {
      span.setAttribute("keelson.indefinite", report.indefinite());
      span.setStatus(StatusCode.ERROR, report.code().name());
    }
    span.end();
  }
}
