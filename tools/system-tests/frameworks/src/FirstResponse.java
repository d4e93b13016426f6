package com.example;

import dev.keelson.client.KeelsonClient;
import dev.keelson.embedded.EmbeddedCluster;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;

/**
 * Prints the size of each class path, and how long a new JVM takes to receive its first response.
 * Each argument is a file with a class path, in a directory that has the artifact's name.
 */
public final class FirstResponse {
  private static final int RUNS = 11;

  private FirstResponse() {}

  public static void main(String[] files) throws Exception {
    long[][] elapsed = new long[files.length][RUNS];
    long[][] cpu = new long[files.length][RUNS];
    try (var cluster = EmbeddedCluster.start(1)) {
      // Alternating spreads a change in the machine's load over all class paths.
      for (int run = 0; run < RUNS; run++) {
        for (int i = 0; i < files.length; i++) {
          String[] millis = probe(Frameworks.read(files[i]), cluster.endpoint(0)).split(" ", 2);
          elapsed[i][run] = Long.parseLong(millis[0]);
          cpu[i][run] = Long.parseLong(millis[1]);
        }
      }
    }
    for (int i = 0; i < files.length; i++) {
      String[] jars = Frameworks.read(files[i]).split(":", -1);
      print(
          "%s: %.1f MB, %.1f MB with dependencies (%d jars), first response after %s, CPU %s",
          Path.of(files[i]).getParent().getFileName(),
          new File(jars[0]).length() / 1e6,
          Arrays.stream(jars).mapToLong(jar -> new File(jar).length()).sum() / 1e6,
          jars.length,
          summary(elapsed[i]),
          summary(cpu[i]));
    }
    var system = ManagementFactory.getOperatingSystemMXBean();
    print(
        "median (range) of %d runs, Java %s, %d cores, load average %.1f",
        RUNS, Runtime.version(), system.getAvailableProcessors(), system.getSystemLoadAverage());
  }

  private static String probe(String classPath, String endpoint) throws Exception {
    var command =
        new ProcessBuilder(
            Frameworks.JAVA,
            "-cp",
            "classes:" + classPath,
            Probe.class.getName(),
            endpoint,
            Long.toString(System.currentTimeMillis()));
    Process probe = command.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    try (var output = probe.inputReader()) {
      String line = output.readLine();
      if (probe.waitFor() != 0) {
        throw new AssertionError("the client failed on " + classPath);
      }
      return line;
    }
  }

  private static String summary(long[] millis) {
    Arrays.sort(millis);
    return millis[RUNS / 2] + " ms (" + millis[0] + "-" + millis[RUNS - 1] + ")";
  }

  private static void print(String format, Object... values) {
    System.out.println("measured: " + String.format(Locale.ROOT, format, values));
  }

  /** Prints the elapsed and the CPU milliseconds from the launch to the first response. */
  public static final class Probe {
    private Probe() {}

    public static void main(String[] arguments) {
      var builder = KeelsonClient.builder().endpoints(arguments[0]);
      try (var client = builder.callTimeout(Duration.ofMinutes(1)).build()) {
        client.kv().get("any");
        long elapsed = System.currentTimeMillis() - Long.parseLong(arguments[1]);
        Duration cpu = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
        System.out.println(elapsed + " " + cpu.toMillis());
      }
    }
  }
}
