package dev.keelson.cli.up;

import dev.keelson.bench.suite.SuiteException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The part of a training run that concerns this package: it acts as the console. */
public final class ConsoleTraining {
  private static final int MEMBERS = 3;

  private static final long SERVING_TIMEOUT_SECONDS = 300;
  private static final int ANSWER_TIMEOUT_MILLIS = 30_000;

  private final ClusterDirectory directory;
  private final StatusProbe probe = new StatusProbe(ANSWER_TIMEOUT_MILLIS, Optional.empty());

  public ConsoleTraining(Path scratch, String... moreOptions) throws IOException {
    try {
      var options = new ArrayList<>(List.of(moreOptions));
      options.add("--members=" + MEMBERS);
      options.add("--data-dir=" + scratch.resolve("cluster"));
      options.add("--port-base=" + freeBase());
      directory = ClusterDirectory.inspect(UpOptions.parse(options));
      Ports.requireFree(directory.plan());
      directory.lock();
      directory.prepare();
    } catch (UpException e) {
      throw new IOException(e);
    }
  }

  /** Finds a base whose ports are free at the moment. */
  public static int freeBase() throws IOException {
    try {
      return dev.keelson.bench.suite.Ports.freeBase();
    } catch (SuiteException e) {
      throw new IOException(e);
    }
  }

  /** Where clients reach the members. */
  public List<String> endpoints() {
    return directory.plan().members().stream().map(one -> "127.0.0.1:" + one.clientPort()).toList();
  }

  /** The flags of each member; the caller starts them. */
  public List<List<String>> memberFlags() {
    return directory.plan().members().stream().map(directory::flags).toList();
  }

  /** Asks all members for their status as the console does, and gives up the directory. */
  public void perform() throws IOException, InterruptedException {
    var plan = directory.plan();
    var answers = new HashMap<String, Optional<MemberStatus>>();
    for (var member : plan.members()) {
      answers.put(member.name(), probe.status(member.clientPort()));
    }
    var console =
        new Console(new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8));
    new ClusterView(List.of("m1", "m2", "m3")).observe(answers).forEach(console::line);
    rehearseProcess();
    directory.close();
  }

  /** Waits until all members answer a linearizable read. */
  public void awaitServing() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SERVING_TIMEOUT_SECONDS);
    for (var member : directory.plan().members()) {
      while (!probe.isHealthy(member.clientPort())) {
        if (System.nanoTime() - deadline > 0) {
          throw new IOException(member.name() + " does not serve");
        }
        TimeUnit.MILLISECONDS.sleep(20);
      }
      directory.markServed(member);
    }
  }

  /** Starts a process and waits for it as the supervisor does; this one only prints its version. */
  private void rehearseProcess() throws IOException, InterruptedException {
    var member = directory.plan().members().getFirst();
    var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var run =
        MemberProcess.start(List.of(java, "-version"), List.of(), directory.memberLog(member), 1);
    run.process().waitFor();
    run.boundLog();
    run.lastLogLine();
  }
}
