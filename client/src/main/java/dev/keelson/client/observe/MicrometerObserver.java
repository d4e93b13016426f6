package dev.keelson.client.observe;

import dev.keelson.client.CallReport;
import dev.keelson.client.ClientObserver;
import dev.keelson.client.ControllerObservation;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Records client metrics in a Micrometer registry. This class is thread-safe and requires {@code
 * io.micrometer:micrometer-core}.
 *
 * <ul>
 *   <li>{@code keelson.client.calls}: a timer of calls, tagged with {@code method}, {@code code}
 *       and {@code indefinite} (whether a failed call may have modified the store).
 *   <li>{@code keelson.client.retries}: a counter of retries, tagged with {@code method}.
 *   <li>{@code keelson.client.watchers.resumed}: a counter of watches resumed on a new stream.
 *   <li>{@code keelson.client.leases.lost}: a counter of leases lost while being kept alive.
 *   <li>{@code keelson.controller.reconciles}: a timer of reconciler calls, tagged with {@code
 *       prefix} and {@code outcome}.
 *   <li>{@code keelson.controller.retries}: a counter of calls that did not succeed, tagged with
 *       {@code prefix}.
 *   <li>{@code keelson.controller.queue.depth}: a gauge of the keys that wait or are being
 *       reconciled, tagged with {@code prefix}.
 * </ul>
 */
public final class MicrometerObserver implements ClientObserver {
  private final MeterRegistry registry;
  private final Counter resumed;
  private final Counter lost;
  private final Map<String, AtomicInteger> depths = new ConcurrentHashMap<>();

  /** Creates an observer that registers its meters in the given registry. */
  public MicrometerObserver(MeterRegistry registry) {
    this.registry = registry;
    this.resumed =
        Counter.builder("keelson.client.watchers.resumed")
            .description("Watches resumed on a new stream after a failure")
            .register(registry);
    this.lost =
        Counter.builder("keelson.client.leases.lost")
            .description("Leases lost while the client was keeping them alive")
            .register(registry);
  }

  @Override
  public Observation callStarted(String method) {
    return this::ended;
  }

  private void ended(CallReport report) {
    Timer.builder("keelson.client.calls")
        .description("Duration of client calls, including retries")
        .tag("method", report.method())
        .tag("code", report.code().name())
        .tag("indefinite", Boolean.toString(report.indefinite()))
        .register(registry)
        .record(report.duration());
    if (report.attempts() > 1) {
      Counter.builder("keelson.client.retries")
          .description("Retries of client calls")
          .tag("method", report.method())
          .register(registry)
          .increment(report.attempts() - 1.0);
    }
  }

  @Override
  public void watchersResumed(int watchers) {
    resumed.increment(watchers);
  }

  @Override
  public void leaseLost(long lease) {
    lost.increment();
  }

  @Override
  public ControllerObservation controllerStarted(String prefix) {
    var depth = depths.computeIfAbsent(prefix, unused -> new AtomicInteger());
    Gauge.builder("keelson.controller.queue.depth", depth, AtomicInteger::get)
        .description("Keys that wait or are being reconciled")
        .tag("prefix", prefix)
        .register(registry);
    var retries =
        Counter.builder("keelson.controller.retries")
            .description("Reconciler calls that did not succeed, and are retried")
            .tag("prefix", prefix)
            .register(registry);
    return new ControllerObservation() {
      @Override
      public void queued(int change) {
        depth.addAndGet(change);
      }

      @Override
      public void reconciled(Outcome outcome, Duration duration) {
        Timer.builder("keelson.controller.reconciles")
            .description("Duration of reconciler calls")
            .tags("prefix", prefix, "outcome", outcome.name().toLowerCase(Locale.ROOT))
            .register(registry)
            .record(duration);
        if (outcome != Outcome.SUCCESS) {
          retries.increment();
        }
      }
    };
  }
}
