package dev.keelson.server.maintenance.diagnosis;

import dev.keelson.server.maintenance.diagnosis.Finding.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * What the machine or container of a member lets it use.
 *
 * @param neededBytes memory that the member may take
 * @param memoryBytes memory that is there for it; infinite if that is not known
 * @param processors infinite without a limit
 */
public record Allowance(double neededBytes, double memoryBytes, double processors) {
  /** With less the member is ended as soon as it is busy, not only after a while. */
  private static final double FAR_TOO_LITTLE = 0.75;

  private static final double MIB = 1 << 20;

  static Allowance of(MetricsPage metrics) {
    return new Allowance(
        metrics.values("keelson_memory_needed_bytes").findFirst().orElse(0),
        metrics.values("keelson_memory_limit_bytes").findFirst().orElse(Double.POSITIVE_INFINITY),
        metrics.values("keelson_processor_limit").findFirst().orElse(Double.POSITIVE_INFINITY));
  }

  /**
   * @param about what the findings are about
   * @param whose put before each problem; empty for a member itself
   */
  public List<Finding> check(String about, String whose) {
    var found = new ArrayList<Finding>();
    if (memoryBytes < neededBytes) {
      found.add(
          new Finding(
              memoryBytes < neededBytes * FAR_TOO_LITTLE ? Level.ACT_NOW : Level.WARNING,
              about,
              whose
                  + "has too little memory: it may use %.0f MiB, and the limit is %.0f MiB"
                      .formatted(Math.ceil(neededBytes / MIB), Math.floor(memoryBytes / MIB)),
              "Raise the limit of its container or service, or lower its heap with"
                  + " KEELSON_JAVA_OPTS=-XmxSIZE. The kernel kills or throttles a member that"
                  + " exceeds the limit."));
    }
    if (processors < 1) {
      found.add(
          new Finding(
              Level.WARNING,
              about,
              whose + String.format(Locale.ROOT, "is limited to %.2f CPUs", processors),
              "Raise the limit to one CPU or more. A throttled member pauses and loses"
                  + " leadership."));
    }
    return found;
  }
}
