package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.conformance.store.Store;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import dev.keelson.testing.Seeds;
import dev.keelson.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The sizes of docs/operate/sizing.md under a real memory limit, with the distribution's launcher
 * or the native program, and default flags.
 */
@Tag("safety")
@Tag("full")
class MemoryLimitTest {
  private static final int VALUE_BYTES = 1_500_000;

  private static final int VALUES = Tier.choose(60, 200);

  private static final int TRANSFERS = Tier.choose(200, 2_000);

  /** The resident size includes shared files, which do not count toward the limit. */
  @ParameterizedTest(name = "{0} MiB")
  @CsvSource({"512, 576", "1024, 950"})
  @Tag("MEM-bound")
  void memberStaysWithinItsDocumentedSize(long limitMib, long residentMib) throws IOException {
    var bytes = new byte[VALUE_BYTES];
    new Random(Seeds.one(MemoryLimitTest.class)).nextBytes(bytes);
    var value = ByteString.copyFrom(bytes);
    try (var cgroup = Cgroup.withLimit(limitMib << 20);
        var cluster =
            ProcessCluster.start(
                new Program.Keelson(cgroup.command(launcher())), 1, List.of(Clusters.PATIENT))) {
      var member = cluster.member(0);
      try (var store = Store.connect(member.endpoint())) {
        for (int i = 0; i < VALUES; i++) {
          store.put(Load.put(i, value));
        }
      }
      run(member, TRANSFERS, load -> load.call(20, 50, i -> Load.getAndPut(i % VALUES)));
      run(
          member,
          TRANSFERS,
          load -> {
            load.watch(4, true, 0);
            load.call(10, 4, i -> Load.put(i % VALUES, value).setPrevKv(true));
            load.call(10, 20, i -> Load.get(i % VALUES));
            load.call(4, 2, _ -> Load.list().setLimit(10));
          });
      assertThat(peakResidentMib(member)).isLessThanOrEqualTo(residentMib);
      assertThat(member.logText()).doesNotContain("OutOfMemoryError", " ERROR ");
    }
  }

  private static String launcher() {
    return Program.Keelson.nativeProgram()
        .orElse(Path.of(System.getProperty("keelson.root"), "cli/target/dist/bin/keelson"))
        .toString();
  }

  private static void run(MemberProcess member, int transfers, Consumer<Load> clients)
      throws IOException {
    try (var load = new Load(List.of(member.endpoint()))) {
      clients.accept(load);
      load.awaitTransfers(transfers, member::isAlive);
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError("exit code " + member.exitCode() + "\n" + member.logTail(), e);
    }
    System.out.println("peak resident size: " + peakResidentMib(member) + " MiB");
  }

  private static long peakResidentMib(MemberProcess member) throws IOException {
    return Files.readAllLines(Path.of("/proc", Long.toString(member.pid()), "status")).stream()
        .filter(line -> line.startsWith("VmHWM:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) >> 10)
        .findFirst()
        .orElseThrow();
  }
}
