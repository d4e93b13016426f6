package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.PutLoad.Result;
import dev.keelson.cli.ctl.PutLoad.Size;
import dev.keelson.client.KeelsonClient;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Load on a cluster, and what is thought of its answers. */
@Timeout(300)
@Tag("full")
class CheckCommandsTest {
  @TempDir private Path scratch;

  private static String judged(Result result, boolean good) throws CtlException {
    var said = new ByteArrayOutputStream();
    var terminal =
        new Terminal(
            InputStream.nullInputStream(),
            said,
            new PrintStream(said, true, StandardCharsets.UTF_8));
    var call = Run.call(Program.ETCDCTL, List.of(), Map.of());
    var settings = Settings.read(Arguments.parse(List.of(), GlobalFlags.ALL), Map.of());
    try (terminal;
        var session = new Session(call, settings, terminal, FollowUp.NONE)) {
      assertThat(CheckCommands.judge(result, 150, session)).isEqualTo(good);
    }
    return said.toString(StandardCharsets.UTF_8);
  }

  @Test
  void aFastClusterPasses() throws CtlException {
    assertThat(judged(new Result(149.7, 0.0213, 0.001234, Map.of()), true))
        .isEqualTo(
            """
            PASS: Throughput is 150 writes/s
            PASS: Slowest request took 0.021300s
            PASS: Stddev is 0.001234s
            PASS
            """);
  }

  @Test
  void everyFaultIsToldOf() throws CtlException {
    assertThat(judged(new Result(135, 0.6, 0.2, Map.of("etcdserver: no leader", 3)), false))
        .isEqualTo(
            """
            FAIL: too many errors
            FAIL: ERROR(etcdserver: no leader) -> 3
            FAIL: Throughput too low: 136 writes/s
            Slowest request took too long: 0.600000s
            Stddev too high: 0.200000s
            FAIL
            """);
  }

  @Test
  void allPutsAreMadeAndMeasured() throws Exception {
    try (var member = TestMember.start(scratch);
        var client = KeelsonClient.connect(member.endpoint())) {
      Result result = new PutLoad(client.raw(), "load/", new Size(16, 8), 5).of(40);
      assertThat(result.errors()).isEmpty();
      assertThat(result.slowest()).isPositive();
      assertThat(result.rate()).isPositive();

      var second = new PutLoad(client.raw(), "load/", new Size(16, 8), 5);
      assertThat(second.during(Duration.ofSeconds(1), 20).errors()).isEmpty();

      Run found = Run.of("get load/ --prefix --count-only -w fields", member.environment());
      assertThat(found.said()).containsPattern("\"Count\" : (4[1-9]|5\\d|60)\n");
    }
  }
}
