package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code keelson watch} continues after a restart, or says why it cannot. */
@Tag("full")
@Timeout(300)
class WatchCommandTest {
  @TempDir private Path scratch;

  @Test
  void aWatchSurvivesARestartButFailsWhenTheStoreGoesBack() throws Exception {
    Path data = scratch.resolve("data");
    Path older = scratch.resolve("older");
    RunningCommand watch;
    try (var member = TestMember.start(data)) {
      watch = RunningCommand.start(member.environment(), "watch", "a", "--rev=2");
      put(member, "first");
      watch.awaitText("first");
    }
    try {
      copy(data, older);
      try (var member = TestMember.start(data)) {
        put(member, "second");
        watch.awaitText("second");
      }

      try (var _ = TestMember.start(older)) {
        watch.awaitText("the store went back from revision 3 to 2");
        assertThat(watch.awaitEnd().exitCode()).isEqualTo(CtlException.FAILED);
      }
    } finally {
      watch.stop();
    }
  }

  private static void put(TestMember member, String value) {
    assertThat(Run.of("put a " + value, member.environment()).exitCode()).isZero();
  }

  private static void copy(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
