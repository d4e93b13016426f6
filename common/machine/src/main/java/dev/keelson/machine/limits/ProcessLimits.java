package dev.keelson.machine.limits;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * What this process may use: the least of what the machine has and its control groups allow, which
 * are set by containers and service managers. Known on Linux alone.
 *
 * @param memoryBytes the kernel ends or throttles processes that take more
 * @param processors a share of one, too; empty if all may be used
 */
public record ProcessLimits(OptionalLong memoryBytes, OptionalDouble processors) {
  /** The least memory in which a member runs. */
  public static final long MIN_MEMBER_BYTES = 360L << 20;

  private static final Pattern TOTAL = Pattern.compile("MemTotal:\\s+(\\d{1,15}) kB");

  /** None is "max", or a number of 19 digits. */
  private static final Pattern BYTES = Pattern.compile("\\d{1,18}");

  /** Microseconds of each so many; none is "max" or -1. */
  private static final Pattern QUOTA = Pattern.compile("(\\d{1,15})\\s+(\\d{1,15})");

  public static ProcessLimits ofThisProcess() {
    return under(Path.of("/"));
  }

  /**
   * @param root of a file system with proc and sys
   */
  static ProcessLimits under(Path root) {
    var total = TOTAL.matcher(text(root.resolve("proc/meminfo")));
    var ofMachine =
        total.find() ? LongStream.of(Long.parseLong(total.group(1)) << 10) : LongStream.empty();
    var groups = groups(root);
    return new ProcessLimits(
        LongStream.concat(ofMachine, groups.stream().flatMapToLong(ProcessLimits::memory)).min(),
        groups.stream().flatMapToDouble(ProcessLimits::processors).min());
  }

  /**
   * The groups that the process is in, with all around them, as each may have limits. In a
   * container the outermost one that it sees is its own.
   */
  private static List<Path> groups(Path root) {
    var found = new ArrayList<Path>();
    for (String line : text(root.resolve("proc/self/cgroup")).lines().toList()) {
      String[] parts = line.split(":", 3); // number, controllers (none in version 2), path
      if (parts.length < 3) {
        continue;
      }
      for (String controller : parts[1].split(",", -1)) {
        var group = root.resolve("sys/fs/cgroup").resolve(controller);
        found.add(group);
        for (var name : Path.of(parts[2])) {
          group = group.resolve(name);
          found.add(group);
        }
      }
    }
    return found;
  }

  /** Above memory.high, the kernel only throttles, so that limit never prevents a start. */
  private static LongStream memory(Path group) {
    return LongStream.concat(
        bytes(group, "memory.max", "memory.limit_in_bytes"),
        bytes(group, "memory.high").map(high -> Math.max(high, MIN_MEMBER_BYTES)));
  }

  private static LongStream bytes(Path group, String... files) {
    return Stream.of(files)
        .map(name -> text(group.resolve(name)))
        .filter(BYTES.asMatchPredicate())
        .mapToLong(Long::parseLong);
  }

  private static DoubleStream processors(Path group) {
    return Stream.of(
            text(group.resolve("cpu.max")),
            text(group.resolve("cpu.cfs_quota_us"))
                + " "
                + text(group.resolve("cpu.cfs_period_us")))
        .map(QUOTA::matcher)
        .filter(quota -> quota.matches() && Long.parseLong(quota.group(2)) > 0)
        .mapToDouble(
            quota -> (double) Long.parseLong(quota.group(1)) / Long.parseLong(quota.group(2)));
  }

  /** Empty if there is no such file. */
  static String text(Path file) {
    try {
      return Files.readString(file).strip();
    } catch (IOException e) {
      return "";
    }
  }
}
