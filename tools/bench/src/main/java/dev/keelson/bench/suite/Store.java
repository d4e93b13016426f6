package dev.keelson.bench.suite;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A store that is measured.
 *
 * @param name for people
 * @param command of a shell, which starts a member once etcd's flags are added to it
 */
public record Store(String name, String command) {
  public static final String KEELSON = "Keelson";
  public static final String NATIVE = "Keelson native";
  private static final String OTHER_KEELSON = "other Keelson";

  /** The program in a command: the first word that sets no variable, without quotes and folders. */
  private static final Pattern PROGRAM =
      Pattern.compile("^\\s*(?:\\w+=\\S*\\s+)*(\"[^\"]*\"|'[^']*'|\\S+)");

  /** The Keelson of this process, or what starts the one that is meant. */
  public static Store keelson(String command) {
    return new Store(KEELSON, command.isBlank() ? ownCommand() : command);
  }

  /** The native program at this path. */
  public static Store nativeKeelson(Path program) {
    return new Store(NATIVE, quoted(program.toAbsolutePath().toString()) + " server");
  }

  /**
   * The store beside it.
   *
   * @throws IllegalArgumentException if the command is empty
   */
  public static Store peer(String command) {
    Matcher program = PROGRAM.matcher(command);
    if (!program.find()) {
      throw new IllegalArgumentException("--peer must be a command, such as 'etcd'");
    }
    String path = program.group(1).replaceAll("[\"']", "");
    String name = path.substring(path.lastIndexOf('/') + 1);
    return new Store(name.equalsIgnoreCase(KEELSON) ? OTHER_KEELSON : name, command);
  }

  /** The stores in the order of a round: each is the first one as often as the others. */
  public static List<Store> order(List<Store> stores, int round) {
    var order = new ArrayList<>(stores);
    Collections.rotate(order, 1 - round);
    return order;
  }

  boolean isKeelson() {
    return name.equals(KEELSON) || name.equals(NATIVE) || name.equals(OTHER_KEELSON);
  }

  /** The command for client and offline operations: Keelson's own program, or else etcd's tool. */
  String tool(String ofEtcd) {
    var server = Pattern.compile("\\sserver(\\s|$)");
    return isKeelson()
        ? server.split(server.matcher(command).find() ? command : ownCommand(), 2)[0]
        : ofEtcd;
  }

  /** A shell that runs a command as it was typed, with the words that follow as its arguments. */
  static List<String> shell(String command) {
    return List.of("sh", "-c", command + " \"$@\"", "sh");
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
  public static String quoted(String word) {
    return word.matches("[\\w.,/:=@%+-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
