package dev.keelson.cli.ctl;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;

/** A command in this JVM that goes on until it is interrupted, as by a signal. */
public final class RunningCommand {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final ByteArrayOutputStream said = new ByteArrayOutputStream();
  private final AtomicInteger exitCode = new AtomicInteger(-1);
  private final Thread thread;

  private RunningCommand(Invocation call) {
    var terminal =
        new Terminal(
            new ByteArrayInputStream(new byte[0]),
            said,
            new PrintStream(said, true, StandardCharsets.UTF_8));
    thread = new Thread(() -> exitCode.set(Ctl.run(call, terminal)), "command");
  }

  public static RunningCommand start(Map<String, String> environment, String... words) {
    var command = new RunningCommand(Run.call(Program.KEELSON, List.of(words), environment));
    command.thread.start();
    return command;
  }

  public String said() {
    return said.toString(StandardCharsets.UTF_8);
  }

  public void awaitText(String text) {
    Awaitility.await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(5))
        .until(this::said, said -> said.contains(text) || !thread.isAlive());
    if (!said().contains(text)) {
      throw new AssertionError("it ended without '" + text + "':\n" + said());
    }
  }

  /** Returns what it said by its end. */
  public Run awaitEnd() throws InterruptedException {
    thread.join(PATIENCE);
    return new Run(exitCode.get(), said());
  }

  public Run stop() throws InterruptedException {
    thread.interrupt();
    return awaitEnd();
  }
}
