package dev.keelson.bench;

import dev.keelson.bench.suite.SuiteCommand;
import picocli.CommandLine;

/** Starts the load generator by itself; {@code keelson bench} runs the same command. */
public final class Main {
  private Main() {}

  public static void main(String[] args) {
    System.exit(commandLine().execute(args));
  }

  static CommandLine commandLine() {
    return commandLine(new BenchCommand())
        .addSubcommand(commandLine(new SuiteCommand(new SuiteGenerator())));
  }

  static CommandLine commandLine(Object command) {
    return new CommandLine(command)
        .setParameterExceptionHandler(
            (failure, arguments) -> {
              var failed = failure.getCommandLine();
              var err = failed.getErr();
              err.println(failure.getMessage());
              CommandLine.UnmatchedArgumentException.printSuggestions(failure, err);
              err.println("Try '" + failed.getCommandSpec().qualifiedName() + " --help'.");
              err.flush();
              return CommandLine.ExitCode.USAGE;
            });
  }
}
