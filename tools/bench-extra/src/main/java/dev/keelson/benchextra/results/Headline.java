package dev.keelson.benchextra.results;

import java.util.List;
import java.util.stream.Stream;

/** A row of the README's table and of the plot, whose width limits the label to 45 characters. */
record Headline(Metric metric, String label) {
  static List<Headline> measuredIn(Figures figures) {
    return Stream.of(
            new Headline(Metric.STEADY_CPU, "Steady state, 1 member: CPU ms per write"),
            new Headline(Metric.STEADY_P99, "Steady state, 1 member: p99 latency, ms"),
            new Headline(Metric.UPDATE, "Full load, 3 members: CPU ms per write"),
            new Headline(Metric.PUTS, "Full load, 256 bytes, no TLS: puts per second"),
            new Headline(Metric.GETS, "Full load, 256 bytes, no TLS: gets per second"),
            new Headline(Metric.CRASH, "Failover after a leader crash, ms"),
            new Headline(Metric.FIRST_P99, "First 10 s of a light load: p99 latency, ms"),
            new Headline(Metric.IDLE_MEMORY, "Resident memory of an idle member, MiB"))
        .filter(headline -> figures.has(headline.metric))
        .toList();
  }
}
