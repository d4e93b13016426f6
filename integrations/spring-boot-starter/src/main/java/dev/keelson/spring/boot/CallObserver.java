package dev.keelson.spring.boot;

import dev.keelson.api.status.StatusCode;
import dev.keelson.client.CallReport;
import dev.keelson.client.ClientObserver;
import dev.keelson.client.ControllerObservation;
import dev.keelson.client.observe.MicrometerObserver;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import org.jspecify.annotations.Nullable;

/**
 * Reports each call as an observation, from which Boot derives both a timer and a span. The meters
 * have the names of {@link MicrometerObserver}.
 */
final class CallObserver implements ClientObserver {
  private final @Nullable MeterRegistry meters;
  private final ClientObserver counters;
  private final ObservationRegistry observations;

  private CallObserver(
      @Nullable MeterRegistry meters, ClientObserver counters, ObservationRegistry observations) {
    this.meters = meters;
    this.counters = counters;
    this.observations = observations;
  }

  static ClientObserver of(
      @Nullable MeterRegistry meters, @Nullable ObservationRegistry observations) {
    ClientObserver plain = meters == null ? NONE : new MicrometerObserver(meters);
    return observations == null ? plain : new CallObserver(meters, plain, observations);
  }

  @Override
  public Observation callStarted(String method) {
    var observation =
        io.micrometer.observation.Observation.createNotStarted(
                "keelson.client.calls", CallObserver::context, observations)
            .contextualName(method)
            .lowCardinalityKeyValue("method", method)
            .start();
    return report -> end(observation, report);
  }

  /** Makes the span a client span. Nothing is propagated. */
  private static SenderContext<Object> context() {
    var context = new SenderContext<Object>((carrier, key, value) -> {}, Kind.CLIENT);
    context.setCarrier("");
    context.setRemoteServiceName("keelson");
    return context;
  }

  private void end(io.micrometer.observation.Observation observation, CallReport report) {
    observation
        .lowCardinalityKeyValue("code", report.code().name())
        .lowCardinalityKeyValue("indefinite", Boolean.toString(report.indefinite()))
        .highCardinalityKeyValue("server.address", report.endpoint())
        .highCardinalityKeyValue("keelson.attempts", Integer.toString(report.attempts()));
    if (report.code() != StatusCode.OK) {
      observation.error(new CallFailedException(report.code()));
    }
    observation.stop();
    if (meters != null && report.attempts() > 1) {
      meters
          .counter("keelson.client.retries", "method", report.method())
          .increment(report.attempts() - 1.0);
    }
  }

  @Override
  public void watchersResumed(int watchers) {
    counters.watchersResumed(watchers);
  }

  @Override
  public void leaseLost(long lease) {
    counters.leaseLost(lease);
  }

  @Override
  public ControllerObservation controllerStarted(String prefix) {
    return counters.controllerStarted(prefix);
  }

  /** Marks the span as failed. A stack trace would show only the I/O thread. */
  private static final class CallFailedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    CallFailedException(StatusCode code) {
      super(code.name(), null, false, false);
    }
  }
}
