package dev.keelson.bench.suite;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Collectors;

/** The times of a process's live threads. Linux reports them in nanoseconds, not in ticks. */
final class ThreadTimes {
  // Fields of a thread's schedstat file.
  private static final int RUNNING = 0;
  private static final int WAITING_FOR_A_CORE = 1;

  private ThreadTimes() {}

  /** Ticks of 10 ms are too coarse for an idle member, but only they include exited threads. */
  static Duration total(ProcessHandle process) {
    var ticks = process.info().totalCpuDuration().orElse(Duration.ZERO);
    var live =
        Duration.ofNanos(threads(process).stream().mapToLong(one -> nanos(one, RUNNING)).sum());
    return live.compareTo(ticks) > 0 ? live : ticks;
  }

  /** The directories of HotSpot's JIT compiler threads; none for any other program. */
  static List<Path> compilers(ProcessHandle process) {
    return threads(process).stream()
        .filter(thread -> read(thread, "comm").matches("C[12] Compiler.*"))
        .toList();
  }

  /** How long a thread has had work, whether or not it got a core. */
  static long busyNanos(Path thread) {
    return nanos(thread, RUNNING) + nanos(thread, WAITING_FOR_A_CORE);
  }

  /** The CPU time of each thread so far, in nanoseconds. */
  static Map<Path, Long> sample(List<ProcessHandle> processes) {
    return processes.stream()
        .flatMap(process -> threads(process).stream())
        .collect(Collectors.toMap(thread -> thread, thread -> nanos(thread, RUNNING), Math::max));
  }

  /** The cores that the busiest thread used between the first and the last of these samples. */
  static double busiest(SortedMap<Instant, Map<Path, Long>> samples) {
    if (samples.size() < 2) {
      return Double.NaN;
    }
    var first = samples.firstEntry().getValue();
    double nanos =
        samples.lastEntry().getValue().entrySet().stream()
            .mapToDouble(
                thread -> (double) (thread.getValue() - first.getOrDefault(thread.getKey(), 0L)))
            .max()
            .orElse(Double.NaN);
    return nanos / (double) Duration.between(samples.firstKey(), samples.lastKey()).toNanos();
  }

  private static List<Path> threads(ProcessHandle process) {
    try (var threads = Files.list(Path.of("/proc/" + process.pid(), "task"))) {
      return threads.toList();
    } catch (IOException | UncheckedIOException e) {
      return List.of(); // the process has exited
    }
  }

  private static long nanos(Path thread, int field) {
    String times = read(thread, "schedstat");
    return times.isEmpty() ? 0 : Long.parseLong(times.split(" ", -1)[field]);
  }

  private static String read(Path thread, String file) {
    try {
      return Files.readString(thread.resolve(file)).strip();
    } catch (IOException e) {
      return ""; // the thread has exited
    }
  }
}
