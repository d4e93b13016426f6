package dev.keelson.bench.suite;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A store that is measured.
 *
 * @param name for people
 * @param command of a shell, which starts a member once etcd's flags are added to it
 */
record Store(String name, String command) {
  static final String KEELSON = "Keelson";

  /** The program in a command: the first word that sets no variable, without quotes and folders. */
  private static final Pattern PROGRAM =
      Pattern.compile("^\\s*(?:\\w+=\\S*\\s+)*(\"[^\"]*\"|'[^']*'|\\S+)");

  /** The Keelson of this process, or what starts the one that is meant. */
  static Store keelson(String command) {
    return new Store(KEELSON, command.isBlank() ? ownCommand() : command);
  }

  /**
   * The store beside it.
   *
   * @throws IllegalArgumentException if the command is empty
   */
  static Store peer(String command) {
    Matcher program = PROGRAM.matcher(command);
    if (!program.find()) {
      throw new IllegalArgumentException("--peer must be a command, such as 'etcd'");
    }
    String path = program.group(1).replaceAll("[\"']", "");
    String name = path.substring(path.lastIndexOf('/') + 1);
    return new Store(name.equalsIgnoreCase(KEELSON) ? "other Keelson" : name, command);
  }

  private static String ownCommand() {
    String launcher = System.getProperty("keelson.command", "");
    if (launcher.isEmpty()) {
      Path installed = Path.of(System.getProperty("keelson.home", "."), "bin", "keelson");
      launcher = Files.isExecutable(installed) ? installed.toString() : "keelson";
    }
    return quoted(launcher) + " server";
  }

  /** The word as a shell reads it. */
  static String quoted(String word) {
    return word.matches("[\\w.,/:=@%+-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
