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

/**
 * Runs three members and their console in one process, so that the JVM records their classes and
 * hot methods: they elect a leader, and serve a {@link TrainingLoad}.
 */
public final class TrainingRun {
  /** What a member's process runs before the member; both use this package. */
  private static final List<String> PROGRAMS =
      List.of("dev.keelson.cli.Main", "dev.keelson.cli.MemberCommand");

  private TrainingRun() {}

  /**
   * The argument is a working directory. Exits with 0 only after a complete run, as an incomplete
   * one would make an incomplete cache.
   */
  public static void main(String[] args)
      throws IOException, InterruptedException, StartException, ClassNotFoundException {
    for (String program : PROGRAMS) {
      Class<?> _ = Class.forName(program);
    }
    Deque<KeelsonServer> members = new ArrayDeque<>();
    try {
      var consoleTraining = new ConsoleTraining(Path.of(args[0]));
      LogSetup.level(ServerConfig.LogLevel.INFO);
      for (List<String> flags : consoleTraining.memberFlags()) {
        members.push(KeelsonServer.start(config(flags)));
      }
      consoleTraining.perform();
      load(consoleTraining.endpoints());
    } finally {
      members.forEach(KeelsonServer::close);
    }
    System.exit(0);
  }

  private static void load(List<String> endpoints) throws IOException, InterruptedException {
    Path home = Path.of(System.getProperty("keelson.home", ""));
    var command = new ArrayList<>(AotCache.java(home, "command.jvm"));
    command.addAll(List.of("-Xmx256m", "-cp", AotCache.classPath(home, AotCache.CLASS_PATH)));
    command.add(TrainingLoad.class.getName());
    command.addAll(endpoints);
    if (!AotCache.succeeds(new ProcessBuilder(command).inheritIO().start())) {
      throw new IOException("the members did not serve the load");
    }
  }

  private static ServerConfig config(List<String> flags) {
    return switch (ServerCommand.read(flags, Map.of(), ServerCommand.disk())) {
      case ServerCommand.Run run -> run.config();
      case ServerCommand other -> throw new IllegalStateException(other.toString());
    };
  }
}
