package dev.keelson.simulation;

import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Starts the simulator from source; not part of the installed program. */
@Command(name = "keelson", subcommands = SimulateCommand.class)
public final class Main {
  private Main() {}

  /** Ends the process with the command's result. */
  public static void main(String[] arguments) {
    var line = new CommandLine(new Main()).setCaseInsensitiveEnumValuesAllowed(true);
    System.exit(line.execute(arguments));
  }
}
