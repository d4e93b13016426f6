package dev.keelson.server.maintenance.diagnosis;

import com.google.protobuf.TextFormat;
import dev.keelson.api.usage.Forecast;
import dev.keelson.server.maintenance.diagnosis.Finding.Level;
import dev.keelson.server.support.ShellCommand;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Reports a store that will soon reach its quota, and the prefix that causes the growth. */
public final class Growth {
  private static final long HOUR = Duration.ofHours(1).toSeconds();
  private static final long DAY = Duration.ofDays(1).toSeconds();
  private static final long WEEK = Duration.ofDays(7).toSeconds();
  private static final double MOSTLY = 0.5;
  private static final int STEP = 1_024;
  private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");

  private Growth() {}

  /** All members have the same data, so the earliest forecast stands for the cluster. */
  static Optional<Finding> of(ClusterView cluster) {
    return cluster
        .probes()
        .flatMap(probe -> probe.forecast().stream())
        // A store that is full already has findings of its own.
        .filter(forecast -> forecast.getSecondsUntilFull() > 0)
        .min(Comparator.comparingLong(Forecast::getSecondsUntilFull))
        .filter(forecast -> forecast.getSecondsUntilFull() < WEEK)
        .map(forecast -> finding(forecast, cluster::command));
  }

  /** The finding for a forecast, with commands that name no endpoints. */
  public static Finding finding(Forecast forecast) {
    return finding(forecast, ShellCommand::inline);
  }

  private static Finding finding(Forecast forecast, Function<ShellCommand, String> command) {
    long seconds = forecast.getSecondsUntilFull();
    String prefix = TextFormat.escapeBytes(forecast.getPrefix());
    String problem =
        "will reach its storage quota in about %s: it grows by %s per hour"
            .formatted(time(seconds), size(forecast.getBytesPerHour()));
    if (!prefix.isEmpty()) {
      problem += ", %s of it under %s".formatted(size(forecast.getPrefixBytesPerHour()), prefix);
    }
    boolean typable = !prefix.isEmpty() && !prefix.contains("\\");
    var du = ShellCommand.of("keelson du", typable ? List.of(prefix) : List.of());
    String remedy =
        forecast.getHistoryShare() > MOSTLY
            ? "Most of the growth is history: compact, or set --auto-compaction-retention."
            : "Stop the writer, delete keys and compact, or limit the prefix with a quota.";
    return new Finding(
        seconds < HOUR ? Level.ACT_NOW : seconds < DAY ? Level.WARNING : Level.NOTE,
        Finding.CLUSTER,
        problem,
        "Run %s to see what grows, and %s to find the writer. %s"
            .formatted(command.apply(du), command.apply(ShellCommand.of("keelson top")), remedy));
  }

  /** Such as {@code 5.2 hours}, or {@code 0.4 hours (24 minutes)}. */
  public static String time(long seconds) {
    String hours = Words.number((double) seconds / HOUR) + " hours";
    long minutes = Math.max(1, Math.round(seconds / 60.0));
    return seconds >= HOUR
        ? hours
        : "%s (%d minute%s)".formatted(hours, minutes, minutes == 1 ? "" : "s");
  }

  private static String size(long bytes) {
    double size = (double) bytes;
    int unit = 0;
    for (; size >= STEP && unit < UNITS.size() - 1; unit++) {
      size /= STEP;
    }
    return Words.number(size) + " " + UNITS.get(unit);
  }
}
