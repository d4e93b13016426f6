package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.keys.KeyText;
import dev.keelson.cli.ctl.print.Output;
import dev.keelson.cli.ctl.print.Overview;
import dev.keelson.server.state.auth.SafeName;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stored text cannot control the terminal through Keelson's own remarks and errors. */
@Tag("safety")
class StoredTextTest {
  private static final String TEXT = "x\u001b[31m\nFAKE\u202e";
  private static final String ESCAPED = "x\\x1b[31m\\nFAKE\\u202e";

  @Test
  @Tag("full")
  void remarksAndErrorsAreEscapedAndEtcdctlsOutputIsNot(@TempDir Path directory) throws Exception {
    try (var member = TestMember.start(directory)) {
      var environment = member.environment();
      var _ = Run.of(List.of("put", "/lk/" + TEXT, ""), "", environment);

      var lock = RunningCommand.start(environment, "lock", "/lk", "true");
      lock.awaitText("waiting for it");
      assertThat(lock.stop().said()).startsWith("lock /lk is held by /lk/" + ESCAPED + "; waiting");

      var failed = Run.of(List.of("snapshot", "status", TEXT), "", environment);
      assertThat(failed.said()).contains(ESCAPED).hasLineCount(1);
      assertThat(Run.of("get /lk/ --prefix", environment).said()).contains(TEXT);
    }
  }

  @Test
  void memberNamesInTablesAreEscaped() {
    var bytes = new ByteArrayOutputStream();
    var out = new Output(bytes);
    var overview = new Overview(out);
    overview.add(Member.newBuilder().setName(TEXT).build(), "host:1", "down");
    overview.print();
    out.flush();

    assertThat(bytes.toString(StandardCharsets.UTF_8)).contains(ESCAPED).hasLineCount(2);
  }

  /** These reach other clients, and the loggers of applications that embed a member. */
  @Test
  void membersEscapeKeysAndUserNamesInTheirMessages() {
    assertThat(KeyText.of("é\u202e\n".getBytes(StandardCharsets.UTF_8)))
        .isEqualTo("é\\xe2\\x80\\xae\\x0a");
    assertThat(SafeName.of("é\u202e\u2028")).isEqualTo("'é??'");
  }
}
