package dev.keelson.server.observability.metrics;

import dev.keelson.server.maintenance.certificates.CertificateWatch;
import java.util.List;
import java.util.function.LongSupplier;

/** {@code keelson_certificate_*}: certificates and their files; nothing without TLS. */
record CertificateMeters(CertificateWatch certificates, LongSupplier epochSeconds) {
  private static final double SECONDS_PER_DAY = 86_400;

  void register(MetricFamilies families) {
    families.gauges(
        "keelson_certificate_days_left",
        "Days until a certificate in use expires. Requires TLS.",
        List.of("for", "file"),
        sink -> {
          long now = epochSeconds.getAsLong();
          for (var side : certificates.sides()) {
            for (var one : side.certificates()) {
              double days = (double) (one.endEpochSeconds() - now) / SECONDS_PER_DAY;
              sink.value(days, side.name(), one.file().toString());
            }
          }
        });
    families.gauges(
        "keelson_certificate_problem",
        "1 if a certificate file is unusable or a certificate has expired. Requires TLS.",
        List.of("for"),
        sink ->
            certificates
                .sides()
                .forEach(side -> sink.value(side.problem().isPresent() ? 1 : 0, side.name())));
  }
}
