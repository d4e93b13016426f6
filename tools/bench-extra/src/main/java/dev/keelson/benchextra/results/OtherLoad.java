package dev.keelson.benchextra.results;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The CPU time that the hypervisor and all processes other than this one and its descendants have
 * used. Kernel threads do not count, because they do the members' I/O.
 */
record OtherLoad(long nanos, long ticks) {
  private static final double TICK_NANOS = 1e7;
  private static final int STEAL = 8;

  // Fields of /proc/PID/stat after the name in parentheses.
  private static final int FLAGS = 6;
  private static final int USER_TIME = 11;
  private static final long KERNEL_THREAD = 0x00200000;

  static OtherLoad now() throws IOException {
    var self = ProcessHandle.current();
    Set<ProcessHandle> own = new HashSet<>(self.descendants().toList());
    own.add(self);
    long ticks =
        ProcessHandle.allProcesses()
            .filter(process -> !own.contains(process))
            .mapToLong(process -> ticks(process.pid()))
            .sum();
    String all = Files.readAllLines(Path.of("/proc/stat")).getFirst();
    return new OtherLoad(System.nanoTime(), ticks + Long.parseLong(all.split(" +", -1)[STEAL]));
  }

  /**
   * The time of an exited process moves to its parent. Init also inherits killed members, so its
   * children's time does not count.
   */
  private static long ticks(long pid) {
    try {
      String stat = Files.readString(Path.of("/proc/" + pid, "stat"), StandardCharsets.ISO_8859_1);
      var fields = List.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1));
      Stream<String> times = fields.stream().skip(USER_TIME).limit(pid == 1 ? 2 : 4);
      return (Long.parseLong(fields.get(FLAGS)) & KERNEL_THREAD) != 0
          ? 0
          : times.mapToLong(Long::parseLong).sum();
    } catch (IOException e) {
      return 0; // the process has exited
    }
  }

  /** The share of all cores, 0 to 1. */
  double shareSince(OtherLoad before) {
    double available = (double) (nanos - before.nanos) * Runtime.getRuntime().availableProcessors();
    double share = Math.clamp((ticks - before.ticks) * TICK_NANOS / available, 0, 1);
    return Math.round(share * 1_000) / 1_000.0;
  }
}
