package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Watches that are typed one after the other. */
@Timeout(300)
@Tag("full")
class WatchConsoleTest {
  @TempDir private Path scratch;

  @Test
  void eachLineIsAWatchOfItsOwnUntilTheInputEnds() throws IOException {
    var said = new ByteArrayOutputStream();
    var lines = new PipedOutputStream();
    try (var member = TestMember.start(scratch);
        var in = new PipedInputStream(lines)) {
      assertThat(Run.of("put a 1", member.environment()).exitCode()).isZero();
      var terminal = new Terminal(in, said, new PrintStream(said, true, StandardCharsets.UTF_8));
      var call = Run.call(Program.ETCDCTL, List.of("watch", "-i"), member.environment());
      var exitCode =
          CompletableFuture.supplyAsync(() -> Ctl.run(call, terminal), WatchConsoleTest::start);

      type("watch a --rev=2", lines);
      awaitText("PUT\na\n1\n", said);
      type("progress", lines);
      awaitText("progress notify: 2\n", said);
      type("look a", lines);
      awaitText("Invalid command look a (only support watch)\n", said);
      type("watch 'a b' --prev-kv", lines);
      type("watch --prefix", lines);
      awaitText("Invalid command watch --prefix (bad number of arguments)\n", said);
      lines.close();

      assertThat(exitCode.join()).isEqualTo(CtlException.BAD_INPUT);
      assertThat(said.toString(StandardCharsets.UTF_8))
          .endsWith("Error: error reading watch request line: EOF\n");
    }
  }

  /** The common pool may have one thread, which other tests need. */
  private static void start(Runnable command) {
    Thread.ofPlatform().daemon().name("watch-console").start(command);
  }

  private static void type(String line, PipedOutputStream lines) throws IOException {
    lines.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    lines.flush();
  }

  private static void awaitText(String text, ByteArrayOutputStream said) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(3))
        .untilAsserted(() -> assertThat(said.toString(StandardCharsets.UTF_8)).contains(text));
  }
}
