package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The sizes of docs/operate/sizing.md under a real memory limit, with the distribution's launcher
 * or the native program, and default flags.
 */
@Tag("safety")
@Tag("full")
class MemoryLimitTest {
  private static final int VALUE_BYTES = 1_500_000;
  private static final int BATCH_KEYS = 32;

  /** Of the memory limit. Even the smaller size exceeds the value cache. */
  private static final int STORE_PERCENT = Tier.choose(40, 1_000);

  private static final int VALUES = Tier.choose(60, 200);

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
      run(member, load -> load.call(20, 50, i -> Load.getAndPut(i % VALUES)));
      run(
          member,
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

  static Stream<Arguments> sizes() {
    return Stream.of(
            Arguments.of(1536, "1536MiB", 1536),
            Arguments.of(1024, "0", 950),
            Arguments.of(512, "0", 576))
        .limit(Tier.choose(1, 3));
  }

  /** The values are small enough for the value cache, and compress well to save disk space. */
  @ParameterizedTest(name = "{0} MiB")
  @MethodSource("sizes")
  void largeStoreStaysWithinTheMemory(long limitMib, String flag, long residentMib)
      throws IOException {
    var value = ByteString.copyFrom(new byte[36 << 10]);
    int batches = (int) ((limitMib << 20) * STORE_PERCENT / 100 / BATCH_KEYS / value.size()) + 1;
    var flags = List.of(Clusters.PATIENT, "--memory-bytes=" + flag, "--quota-backend-bytes=-1");
    try (var cgroup = Cgroup.withLimit(limitMib << 20);
        var cluster =
            ProcessCluster.start(new Program.Keelson(cgroup.command(launcher())), 1, flags)) {
      var member = cluster.member(0);
      try (var store = Store.connect(member.endpoint())) {
        IntStream.range(0, batches)
            .parallel()
            .forEach(
                batch -> store.txn(puts(batch, value).getSuccessList().toArray(RequestOp[]::new)));
      }
      run(
          member,
          load -> {
            load.watch(4, true, 0);
            load.call(2, 2, i -> puts(i % batches, value));
            load.call(10, 20, i -> Load.get(i % batches * BATCH_KEYS));
            load.call(4, 2, i -> Load.list().setKey(Load.get(i % 9).getKey()).setLimit(100));
          });
      assertThat(peakResidentMib(member)).isLessThanOrEqualTo(residentMib);
      assertThat(member.logText()).doesNotContain("OutOfMemoryError", " ERROR ");
    }
  }

  private static TxnRequest.Builder puts(int batch, ByteString value) {
    var txn = TxnRequest.newBuilder();
    for (int i = 0; i < BATCH_KEYS; i++) {
      txn.addSuccessBuilder().setRequestPut(Load.put(batch * BATCH_KEYS + i, value));
    }
    return txn;
  }

  private static String launcher() {
    return Program.Keelson.nativeProgram()
        .orElse(Path.of(System.getProperty("keelson.root"), "cli/target/dist/bin/keelson"))
        .toString();
  }

  private static void run(MemberProcess member, Consumer<Load> clients) throws IOException {
    try (var load = new Load(List.of(member.endpoint()))) {
      clients.accept(load);
      load.awaitTransfers(Tier.choose(1, 10), 200, member::isAlive);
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
