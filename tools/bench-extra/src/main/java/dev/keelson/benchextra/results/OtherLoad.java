package dev.keelson.benchextra.results;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The CPU time that the hypervisor and all processes other than this one and its descendants have
 * used. Kernel threads do not count, because they do the members' I/O.
 *
 * @param processes by their ids
 */
record OtherLoad(long nanos, long stolenTicks, Map<Long, Usage> processes) {
  private static final double TICK_NANOS = 1e7;
  private static final int STEAL = 8;

  // Fields of /proc/PID/stat after the name in parentheses.
  private static final int PARENT = 1;
  private static final int FLAGS = 6;
  private static final int USER_TIME = 11;
  private static final long KERNEL_THREAD = 0x00200000;

  /** The ticks include those of children that have exited. */
  record Usage(long parent, long ticks) {}

  static OtherLoad now() throws IOException {
    var own = new HashSet<>(ProcessHandle.current().descendants().toList());
    own.add(ProcessHandle.current());
    var processes = new HashMap<Long, Usage>();
    ProcessHandle.allProcesses()
        .filter(process -> !own.contains(process))
        .forEach(process -> usage(process.pid()).ifPresent(u -> processes.put(process.pid(), u)));
    String all = Files.readAllLines(Path.of("/proc/stat")).getFirst();
    return new OtherLoad(System.nanoTime(), Long.parseLong(all.split(" +", -1)[STEAL]), processes);
  }

  private static Optional<Usage> usage(long pid) {
    try {
      String stat = Files.readString(Path.of("/proc/" + pid, "stat"), StandardCharsets.ISO_8859_1);
      var fields = List.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1));
      // Init also inherits killed members, so its children do not count.
      var times = fields.stream().skip(USER_TIME).limit(pid == 1 ? 2 : 4);
      var usage =
          new Usage(Long.parseLong(fields.get(PARENT)), times.mapToLong(Long::parseLong).sum());
      boolean kernel = (Long.parseLong(fields.get(FLAGS)) & KERNEL_THREAD) != 0;
      return kernel ? Optional.empty() : Optional.of(usage);
    } catch (IOException e) {
      return Optional.empty(); // the process has exited
    }
  }

  /** The share of all cores, 0 to 1. */
  double shareSince(OtherLoad before, int cores) {
    var used = new HashMap<Long, Long>();
    processes.forEach((pid, usage) -> used.put(pid, usage.ticks));
    before.processes.forEach(
        (pid, usage) -> used.merge(heir(pid, before), -usage.ticks, Long::sum));
    long ticks = used.values().stream().mapToLong(one -> Math.max(0, one)).sum();
    double available = (double) (nanos - before.nanos) * cores / TICK_NANOS;
    double share = Math.clamp((ticks + stolenTicks - before.stolenTicks) / available, 0, 1);
    return Math.round(share * 1_000) / 1_000.0;
  }

  /** The process itself or, after its exit, the ancestor to which its time has moved. */
  private long heir(long pid, OtherLoad before) {
    long heir = pid;
    for (int i = 0; i < before.processes.size() && !processes.containsKey(heir); i++) {
      heir = before.processes.getOrDefault(heir, new Usage(0, 0)).parent;
    }
    return heir;
  }
}
