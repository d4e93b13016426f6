package dev.keelson.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Appends the CPU time of each test class, including that of the processes it has waited for, to
 * the file in {@code -Dkeelson.cpu.report}. Needs Linux. A line has the module, the class, the CPU
 * time, and the times of its start and end, all in milliseconds.
 */
public final class CpuTimeReport implements BeforeAllCallback, AfterAllCallback {
  private static final String REPORT = System.getProperty("keelson.cpu.report", "");
  private static final ExtensionContext.Namespace START =
      ExtensionContext.Namespace.create(CpuTimeReport.class);

  private record Sample(long cpuMillis, long wallMillis) {
    static Sample now() throws IOException {
      String stat = Files.readString(Path.of("/proc/self/stat"));
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      // utime, stime, cutime and cstime, in ticks of 10 ms.
      long ticks = Arrays.stream(fields, 11, 15).mapToLong(Long::parseLong).sum();
      return new Sample(10 * ticks, System.currentTimeMillis());
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    // A nested class counts as part of its outer class.
    if (!REPORT.isEmpty() && context.getEnclosingTestClasses().isEmpty()) {
      context.getStore(START).put(context.getUniqueId(), Sample.now());
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    Sample start = context.getStore(START).get(context.getUniqueId(), Sample.class);
    if (start != null) {
      Sample end = Sample.now();
      String line =
          "%s %s %d %d %d\n"
              .formatted(
                  SourceTree.ROOT.relativize(Path.of("").toAbsolutePath()),
                  context.getRequiredTestClass().getSimpleName(),
                  end.cpuMillis - start.cpuMillis,
                  start.wallMillis,
                  end.wallMillis);
      Files.writeString(Path.of(REPORT), line, StandardOpenOption.APPEND);
    }
  }
}
