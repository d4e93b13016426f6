package dev.keelson.system.processes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.member.testing.ClusterLayout;
import dev.keelson.member.testing.Etcdctl;
import dev.keelson.member.testing.MemberProcess;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A log of the level {@code debug} is made to be shown to others. */
@Tag("full")
class DebugLogTest {
  private static final String PASSWORD = "a-password-for-no-log";
  private static final String VALUE = "a-value-for-no-log";

  @Test
  void itHasNoPasswordNoTokenAndNoValue() throws IOException {
    Assumptions.assumeFalse(Programs.isEtcd(), "the log is ours");
    try (var layout = ClusterLayout.of(1, List.of("--log-level=debug"))) {
      var spec = layout.members().getFirst();
      var log = layout.root().resolve("member.log");
      try (var member = new MemberProcess(Programs.underTest(), spec, Map.of(), log)) {
        member.start();
        member.awaitServing();
        var etcdctl = new Etcdctl(List.of(spec.endpoint()));
        assertThat(etcdctl.run("user", "add", "root:" + PASSWORD).exitCode()).isZero();
        assertThat(etcdctl.run("auth", "enable").exitCode()).isZero();
        assertThat(etcdctl.run("put", "k", VALUE, "--user=root:" + PASSWORD).exitCode()).isZero();
        member.stop(); // which writes the queued lines

        assertThat(member.logText())
            .contains("serving member=")
            .doesNotContain(PASSWORD, hex(PASSWORD), VALUE, hex(VALUE), "token: ");
      }
    }
  }

  private static String hex(String text) {
    return HexFormat.of().formatHex(text.getBytes(UTF_8));
  }
}
