package dev.keelson.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.member.testing.External;
import dev.keelson.server.EtcdFlags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What scripts and monitors see of the process named {@code etcd}. */
@Tag("full")
@Timeout(600)
class EtcdProcessTest {
  /**
   * Java reports death by signal N as exit code 128 + N, so Perl is the parent. It ignores SIGINT,
   * as a shell does for a background job.
   */
  private static final String PARENT =
      "$SIG{INT} = 'IGNORE'; system @ARGV; printf \"signal=%d code=%d\\n\", $? & 127, $? >> 8";

  @TempDir private Path directory;

  @ParameterizedTest(name = "{0}")
  @CsvSource({"TERM, 15", "INT, 2"})
  void itHasEtcdsNameAndReadyLineAndEndsByTheSignal(String signal, int number) throws Exception {
    External.needsProgram("perl");
    try (var flags = new EtcdFlags()) {
      var command = new ArrayList<>(List.of("perl", "-e", PARENT, "--"));
      command.addAll(KeelsonProcess.command("etcd"));
      command.addAll(flags.of("a", directory.resolve("data"), "--unsafe-no-fsync"));
      try (var parent = KeelsonProcess.start(directory, Map.of(), command)) {
        parent.awaitLine("\"msg\":\"ready to serve client requests\"");
        String pid = Long.toString(parent.children().getFirst().pid());
        Path name = Path.of("/proc", pid, "comm");
        if (Files.exists(name)) {
          assertThat(name).hasContent("etcd");
        }

        String kill = "kill -USR1 $0 && kill -" + signal + " $0";
        assertThat(new ProcessBuilder("sh", "-c", kill, pid).start().waitFor()).isZero();

        assertThat(parent.awaitLine("signal=")).isEqualTo("signal=" + number + " code=0");
      }
    }
  }
}
