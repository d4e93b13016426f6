package dev.keelson.cli.distribution;

import dev.keelson.cli.logging.LogSetup;
import dev.keelson.cli.up.ConsoleTraining;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.StartException;
import dev.keelson.server.config.ServerCommand;
import dev.keelson.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs three members and their console in one process, so that the JVM records their classes and
 * hot methods: they elect a leader and serve a {@link TrainingLoad}. Then one is killed, and comes
 * back from its log as {@code keelson server} does.
 */
public final class TrainingRun {
  /** By its name, as it uses this package. */
  private static final String PROGRAM = "dev.keelson.cli.Main";

  private TrainingRun() {}

  /**
   * The argument is a working directory. Exits with 0 only after a complete run, as an incomplete
   * one would make an incomplete cache.
   */
  public static void main(String[] args) throws IOException, InterruptedException, StartException {
    Deque<KeelsonServer> members = new ArrayDeque<>();
    try {
      LogSetup.level(ServerConfig.LogLevel.INFO);
      connectWithTls(Path.of(args[0]));
      var console = new ConsoleTraining(Path.of(args[0]));
      for (List<String> flags : console.memberFlags()) {
        members.push(KeelsonServer.start(config(flags)));
      }
      console.awaitServing();
      load(console.endpoints());
      members.pop().kill();
      serve(console.memberFlags().getLast());
      console.awaitServing();
      console.perform();
    } finally {
      members.forEach(KeelsonServer::close);
    }
    System.exit(0);
  }

  /** Loading the TLS classes from their jars would be a large part of each start with TLS. */
  private static void connectWithTls(Path scratch)
      throws IOException, InterruptedException, StartException {
    var members = new ArrayList<KeelsonServer>();
    try {
      for (var flags : new ConsoleTraining(scratch.resolve("tls"), "--tls").memberFlags()) {
        members.add(KeelsonServer.start(config(flags)));
      }
      if (!members.getFirst().awaitPublished()) {
        throw new IOException("the training run failed: the members did not connect with TLS");
      }
    } finally {
      members.forEach(KeelsonServer::kill);
    }
  }

  /** Starts a member that ends with this process, and ends this process if it fails. */
  private static void serve(List<String> flags) {
    var line = Stream.concat(Stream.of("server"), flags.stream()).toArray(String[]::new);
    Runnable program =
        () -> {
          try {
            Class.forName(PROGRAM).getMethod("main", String[].class).invoke(null, (Object) line);
          } catch (ReflectiveOperationException e) {
            throw new LinkageError(PROGRAM, e);
          }
        };
    Thread.ofPlatform().daemon().name("restarted-member").start(program);
  }

  private static void load(List<String> endpoints) throws IOException, InterruptedException {
    Path home = Path.of(System.getProperty("keelson.home", ""));
    var command = new ArrayList<>(AotCache.java(home, "command.jvm"));
    command.addAll(List.of("-Xmx256m", "-cp", AotCache.classPath(home, AotCache.CLASS_PATH)));
    command.add(TrainingLoad.class.getName());
    command.addAll(endpoints);
    if (!AotCache.succeeds(new ProcessBuilder(command).inheritIO().start())) {
      throw new IOException("the training run failed: the members did not serve its requests");
    }
  }

  private static ServerConfig config(List<String> flags) {
    return switch (ServerCommand.read(flags, Map.of(), ServerCommand.disk())) {
      case ServerCommand.Run run -> run.config();
      case ServerCommand other -> throw new IllegalStateException(other.toString());
    };
  }
}
