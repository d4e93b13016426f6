package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A mirror has the keys that there were, and follows every change. */
@Timeout(300)
@Tag("full")
class MakeMirrorTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @TempDir private Path first;
  @TempDir private Path second;

  private static String keys(TestMember member) {
    return Run.of(List.of("get", "", "--prefix"), "", member.environment()).said();
  }

  private static void awaitKeys(TestMember member, String expected) {
    Awaitility.await()
        .atMost(PATIENCE)
        .untilAsserted(() -> assertThat(keys(member)).isEqualTo(expected));
  }

  @Test
  void keysAndChangesArriveUnderTheOtherPrefix() throws InterruptedException {
    try (var source = TestMember.start(first);
        var target = TestMember.start(second)) {
      for (String line : List.of("put a/1 old", "put a/2 gone", "put b other")) {
        assertThat(Run.of(line, source.environment()).exitCode()).isZero();
      }
      String line =
          "make-mirror " + target.endpoint() + " --prefix=a/ --dest-prefix=copy/ --max-txn-ops=1";
      var mirror = new Thread(() -> Run.of(line, source.environment()));
      mirror.start();
      awaitKeys(target, "copy/1\nold\ncopy/2\ngone\n");

      assertThat(Run.of("del a/2", source.environment()).exitCode()).isZero();
      assertThat(Run.of("put a/1 new", source.environment()).exitCode()).isZero();

      awaitKeys(target, "copy/1\nnew\n");
      mirror.interrupt();
      mirror.join();
    }
  }
}
