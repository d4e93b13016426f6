package dev.keelson.system.processes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.Program;
import dev.keelson.member.testing.TestProcess;
import dev.keelson.system.processes.Misbehavior.Wave;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.assertj.core.api.SoftAssertions;

/** The live heap of a JVM member, and the bytes that are charged to its client memory budget. */
record HeapUsage(long heapBytes, long chargedBytes) {
  /** The object layout of the native program, which is the largest that we ship. */
  static final Program WIDE_REFERENCES =
      Program.Keelson.onJvm(
          "-XX:-UseCompressedOops", "-XX:+UseCompactObjectHeaders", "-XX:MarkSweepDeadRatio=0");

  private static final String CHARGED = "keelson_client_memory_bytes";

  /** Measures again if the charge has changed during the measurement. */
  static HeapUsage of(MemberProcess member) {
    return await()
        .atMost(TestProcess.PATIENCE)
        .until(
            () -> {
              long charged = total(member, CHARGED);
              return new HeapUsage(liveHeap(member), charged);
            },
            usage -> usage.chargedBytes == total(member, CHARGED));
  }

  /** Checks the growth for each call of the wave. */
  void assertChargedSince(HeapUsage before, Wave wave, String state, SoftAssertions softly) {
    int calls = wave.connections() * wave.parts();
    long heap = (heapBytes - before.heapBytes) / calls;
    long charged = (chargedBytes - before.chargedBytes) / calls;
    System.out.printf("%s, %s: %d bytes of heap, %d charged%n", wave.name(), state, heap, charged);
    softly.assertThat(heap).as("%s, %s", wave.name(), state).isBetween(charged / 4, charged);
  }

  /** The sum of a metric over all labels. */
  static long total(MemberProcess member, String metric) {
    try {
      return ClientMemoryTest.get(member, "/metrics")
          .lines()
          .filter(line -> line.startsWith(metric + "{") || line.startsWith(metric + " "))
          .mapToLong(HeapUsage::lastNumber)
          .sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void awaitTotal(MemberProcess member, String metric, long least) {
    await(metric)
        .atMost(TestProcess.PATIENCE)
        .untilAsserted(() -> assertThat(total(member, metric)).isGreaterThanOrEqualTo(least));
  }

  private static long liveHeap(MemberProcess member) throws IOException, InterruptedException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    var process =
        new ProcessBuilder(jcmd, Long.toString(member.pid()), "GC.class_histogram")
            .redirectErrorStream(true)
            .start();
    var histogram = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(histogram).isZero();
    return lastNumber(histogram.strip());
  }

  private static long lastNumber(String text) {
    return (long) Double.parseDouble(text.substring(text.lastIndexOf(' ')));
  }
}
