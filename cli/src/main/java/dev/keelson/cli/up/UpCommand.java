package dev.keelson.cli.up;

import dev.keelson.cli.ExitCode;
import dev.keelson.cli.ctl.FollowUp;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.up.ClusterPlan.PlannedMember;
import dev.keelson.server.support.ShellCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** {@code keelson up}: runs a cluster on this machine until Ctrl-C. */
public final class UpCommand {

  private static final long LONGEST_END_SECONDS = 5;

  private UpCommand() {}

  /**
   * Runs the cluster. Returns an exit code unless a signal ends the process.
   *
   * @param onceServing started when all members serve; what it starts ends with the cluster
   */
  public static int run(List<String> args, Supplier<Optional<Process>> onceServing) {
    long start = System.nanoTime();
    UpOptions options;
    try {
      options = UpOptions.parse(args);
    } catch (UpException e) {
      return refuse(ExitCode.USAGE, e);
    }
    if (options.help()) {
      System.out.print(UpOptions.USAGE);
      return ExitCode.OK;
    }
    try (var directory = ClusterDirectory.inspect(options)) {
      claim(directory);
      return serve(directory, options, start, onceServing);
    } catch (UpException e) {
      return refuse(ExitCode.FAILED, e);
    } catch (InterruptedException e) {
      return ExitCode.FAILED;
    }
  }

  private static int refuse(int exitCode, UpException refusal) {
    System.err.println("keelson up: " + Escaped.message(refusal.line()));
    return exitCode;
  }

  /**
   * Locks the directory. A new one is created only once all ports are known to be free, so that a
   * refusal leaves nothing behind.
   */
  private static void claim(ClusterDirectory directory) throws UpException {
    if (!directory.isFresh()) {
      directory.lock();
    }
    Ports.requireFree(directory.plan());
    if (directory.isFresh()) {
      directory.lock();
    }
    directory.prepare();
  }

  private static int serve(
      ClusterDirectory directory,
      UpOptions options,
      long start,
      Supplier<Optional<Process>> onceServing)
      throws UpException, InterruptedException {
    var console = new Console(System.out);
    Optional<DemoSetup> setup =
        options.demo() ? Optional.of(DemoSetup.in(directory)) : Optional.empty();
    Function<PlannedMember, List<String>> flags =
        member -> {
          var more = new ArrayList<>(setup.map(one -> one.flags(member)).orElse(List.of()));
          more.add("--cluster-name=" + (options.demo() ? "demo" : "local"));
          return more;
        };
    var supervisor =
        new Supervisor(directory, MemberJvm.command(System.getenv()), flags, options, console);
    var besides = new CopyOnWriteArrayList<Process>();
    var demo = new CopyOnWriteArrayList<Demo>();
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> end(supervisor, besides, demo, console), "stop-members"));
    try {
      supervisor.start();
      supervisor.awaitServing();
      String leader = supervisor.leader();
      greet(directory, leader, Duration.ofNanos(System.nanoTime() - start), console);
      supervisor.reportAlarm();
      onceServing.get().ifPresent(besides::add);
      if (setup.isPresent()) {
        demo.add(new Demo(setup.get()::connect, console::line));
        demo.forEach(Demo::start);
      }
      supervisor.watch();
      return ExitCode.OK;
    } finally {
      demo.forEach(Demo::close);
      besides.forEach(UpCommand::end);
      supervisor.stop();
    }
  }

  private static void end(
      Supervisor supervisor, List<Process> besides, List<Demo> demo, Console console) {
    boolean failed = supervisor.isStopping();
    demo.forEach(Demo::close);
    besides.forEach(UpCommand::end);
    supervisor.stop();
    if (!failed) {
      console.text("\nAll members stopped; their data is kept.");
    }
  }

  /** Ends the process and waits for it, so that nothing is written after this command has ended. */
  private static void end(Process process) {
    process.destroy();
    try {
      if (!process.waitFor(LONGEST_END_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }

  private static void greet(
      ClusterDirectory directory, String leader, Duration took, Console console) {
    var plan = directory.plan();
    var environment = System.getenv();
    console.text(
        "%s after %.1f s; data and logs in %s"
            .formatted(
                plan.memberCount() == 1 ? "1 member serves" : plan.memberCount() + " members serve",
                took.toMillis() / 1_000.0,
                directory.root()));
    for (var member : plan.members()) {
      console.text(
          "  %s  %s%s"
              .formatted(
                  member.name(),
                  member.clientUrl(),
                  member.name().equals(leader) ? "  leader" : ""));
    }
    console.text(
        plan.tls()
            ? FollowUp.NONE.in("\nConsole: run `keelson ui` with the variables below")
            : "\nConsole: " + plan.members().getFirst().clientUrl() + "/ui/");
    console.text("\nTry these commands in another terminal:");
    // The variables of this shell may lead to another cluster.
    if (plan.portBase() != ClusterPlan.DEFAULT_PORT_BASE
        || plan.tls()
        || environment.containsKey("ETCDCTL_ENDPOINTS")
        || environment.containsKey("KEELSON_ENDPOINTS")) {
      FollowUp.exports(plan.endpoints(), environment)
          .forEach(export -> console.text("  " + export));
    }
    directory.certificates().stream()
        .flatMap(certificates -> certificates.exports().stream())
        .forEach(export -> console.text("  " + export));
    for (String command :
        List.of("keelson put greeting hello", "keelson get greeting", "keelson status")) {
      console.text("  " + FollowUp.NONE.command(ShellCommand.of(command)));
    }
    console.text("Ctrl-C stops all members.\n");
  }
}
