package dev.keelson.bench.suite;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;

/** The CPU time of a process's live threads. Linux reports it in nanoseconds, not in ticks. */
final class ThreadTimes {
  private ThreadTimes() {}

  /** Ticks of 10 ms are too coarse for an idle member, but only they include exited threads. */
  static Duration total(ProcessHandle process) {
    var ticks = process.info().totalCpuDuration().orElse(Duration.ZERO);
    var threads = sum(process, _ -> true);
    return threads.compareTo(ticks) > 0 ? threads : ticks;
  }

  /** The share of HotSpot's JIT compilers; zero for any other program. */
  static Duration compilers(ProcessHandle process) {
    return sum(process, name -> name.matches("C[12] Compiler.*"));
  }

  private static Duration sum(ProcessHandle process, Predicate<String> named) {
    try (var threads = Files.list(Path.of("/proc/" + process.pid(), "task"))) {
      return Duration.ofNanos(threads.mapToLong(thread -> nanos(thread, named)).sum());
    } catch (IOException | UncheckedIOException e) {
      return Duration.ZERO; // the process has exited
    }
  }

  private static long nanos(Path thread, Predicate<String> named) {
    try {
      return named.test(Files.readString(thread.resolve("comm")).strip())
          ? Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0])
          : 0;
    } catch (IOException e) {
      return 0; // the thread has exited
    }
  }
}
