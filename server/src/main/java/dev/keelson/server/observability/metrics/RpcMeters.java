package dev.keelson.server.observability.metrics;

import dev.keelson.server.api.call.CallMeasures;
import dev.keelson.server.api.call.MemoryBudget;
import dev.keelson.server.api.call.MethodMeasures;
import dev.keelson.server.api.fair.RateMeasures;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/** {@code grpc_server_*}: every method with every code, from the start on. */
record RpcMeters(CallMeasures calls) {
  private static final List<String> LABELS = List.of("grpc_type", "grpc_service", "grpc_method");

  /** The codes by number, in Go's spelling, which dashboards filter by. */
  private static final List<String> CODES =
      List.of(
          "OK",
          "Canceled",
          "Unknown",
          "InvalidArgument",
          "DeadlineExceeded",
          "NotFound",
          "AlreadyExists",
          "PermissionDenied",
          "ResourceExhausted",
          "FailedPrecondition",
          "Aborted",
          "OutOfRange",
          "Unimplemented",
          "Internal",
          "Unavailable",
          "DataLoss",
          "Unauthenticated");

  void register(MetricFamilies families) {
    registerDurations(families);
    registerBudget(families);
    registerRates(families);
    families.counters(
        "grpc_server_started_total",
        "Number of RPCs started.",
        LABELS,
        each(MethodMeasures::started));
    families.counters(
        "grpc_server_msg_received_total",
        "Number of gRPC messages received from clients.",
        LABELS,
        each(MethodMeasures::received));
    families.counters(
        "grpc_server_msg_sent_total",
        "Number of gRPC messages sent to clients.",
        LABELS,
        each(MethodMeasures::sent));
    families.counters(
        "grpc_server_handled_total",
        "Number of RPCs completed, by status code.",
        List.of("grpc_type", "grpc_service", "grpc_method", "grpc_code"),
        sink ->
            calls
                .methods()
                .forEach(
                    method -> {
                      for (int code = 0; code < CODES.size(); code++) {
                        sink.value(
                            (double) method.handled(code),
                            method.type(),
                            method.service(),
                            method.name(),
                            CODES.get(code));
                      }
                    }));
  }

  private void registerBudget(MetricFamilies families) {
    families.gauge(
        "keelson_client_memory_bytes",
        "Memory held by client connections in bytes.",
        () -> calls.budget().map(MemoryBudget::usedBytes).orElse(0L));
    families.gauge(
        "keelson_client_memory_limit_bytes",
        "Size of the client memory budget in bytes.",
        () -> calls.budget().map(MemoryBudget::limitBytes).orElse(0L));
    families.counter(
        "keelson_client_memory_evictions_total",
        "Number of client connections closed to free memory.",
        () -> calls.budget().map(MemoryBudget::evictions).orElse(0L));
  }

  private void registerRates(MetricFamilies families) {
    families.counters(
        "keelson_quota_rate_limited_total",
        "Number of requests that exceeded a rate quota: delayed, rejected, or only warned about.",
        List.of("rate", "action"),
        sink -> {
          for (var rate : RateMeasures.Rate.values()) {
            for (var action : RateMeasures.Action.values()) {
              sink.value(
                  (double) calls.rates().calls(rate, action),
                  rate.name().toLowerCase(Locale.ROOT),
                  action.name().toLowerCase(Locale.ROOT));
            }
          }
        });
  }

  /** Those of a member with {@code --metrics=extensive}. */
  private void registerDurations(MetricFamilies families) {
    if (calls.methods().stream().noneMatch(method -> method.durations().isPresent())) {
      return;
    }
    families.histograms(
        "grpc_server_handling_seconds",
        "Duration of RPCs. Requires --metrics=extensive.",
        LABELS,
        sink ->
            calls
                .methods()
                .forEach(
                    method ->
                        method
                            .durations()
                            .ifPresent(
                                times ->
                                    sink.distribution(
                                        times, method.type(), method.service(), method.name()))));
  }

  private Consumer<MetricFamilies.Sink> each(ToDoubleFunction<MethodMeasures> number) {
    return sink ->
        calls
            .methods()
            .forEach(
                method ->
                    sink.value(
                        number.applyAsDouble(method),
                        method.type(),
                        method.service(),
                        method.name()));
  }
}
