package dev.keelson.clientbench;

import com.sun.management.OperatingSystemMXBean;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.AggregationPolicy;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.ScalarResult;

/**
 * CPU time of the process for each operation, without the JIT compiler on Linux, and the number of
 * the client's platform threads.
 */
public final class ProcessProfiler implements InternalProfiler {
  static final String CPU = "cpu";
  static final String THREADS = "threads";

  private static final String CALLERS = "jmh-worker";

  private final OperatingSystemMXBean process =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
  private final Set<Long> before = new HashSet<>();
  private long threads;
  private long cpuNanos;

  @Override
  public String getDescription() {
    return "CPU time per operation and thread count of the client";
  }

  @Override
  public void beforeIteration(BenchmarkParams benchmark, IterationParams iteration) {
    if (before.isEmpty()) {
      // Counted before the client opens, which happens within the first iteration.
      Arrays.stream(ManagementFactory.getThreadMXBean().getAllThreadIds()).forEach(before::add);
    }
    // Counted here and not after the iteration, since the last one closes the client.
    threads = ownThreads();
    cpuNanos = cpuNanos();
  }

  @Override
  public List<ScalarResult> afterIteration(
      BenchmarkParams benchmark, IterationParams iteration, IterationResult result) {
    double micros = (cpuNanos() - cpuNanos) / 1e3;
    long operations = result.getMetadata().getAllOps();
    return List.of(
        new ScalarResult(CPU, micros / Math.max(1, operations), "us/op", AggregationPolicy.AVG),
        new ScalarResult(THREADS, threads, "threads", AggregationPolicy.MAX));
  }

  private long cpuNanos() {
    File[] tasks = new File("/proc/self/task").listFiles();
    long compilers =
        tasks == null
            ? 0
            : Arrays.stream(tasks)
                .map(File::toPath)
                .mapToLong(ProcessProfiler::compilerNanos)
                .sum();
    return process.getProcessCpuTime() - compilers;
  }

  private static long compilerNanos(Path task) {
    try {
      if (!Files.readString(task.resolve("comm")).contains("CompilerThre")) {
        return 0;
      }
      String times = Files.readString(task.resolve("schedstat"));
      return Long.parseLong(times.substring(0, times.indexOf(' ')));
    } catch (IOException e) {
      return 0; // The thread has exited.
    }
  }

  private long ownThreads() {
    var all = ManagementFactory.getThreadMXBean();
    return Arrays.stream(all.getThreadInfo(all.getAllThreadIds()))
        .filter(Objects::nonNull)
        .filter(thread -> !before.contains(thread.getThreadId()))
        .map(ThreadInfo::getThreadName)
        .filter(name -> !name.contains(CALLERS))
        .count();
  }
}
