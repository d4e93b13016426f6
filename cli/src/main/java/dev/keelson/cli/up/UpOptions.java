package dev.keelson.cli.up;

import dev.keelson.server.api.http.HttpPolicy;
import dev.keelson.server.config.FlagSuggestion;
import dev.keelson.server.config.PathRefusal;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/**
 * The options of {@code keelson up}.
 *
 * @param members 0 if not given: the number of the existing cluster, or three
 * @param portBase 0 if not given: that of the existing cluster, or 2379
 * @param tls false if not given: an existing cluster keeps what it was made with
 * @param cors the members' {@code --cors}, which always includes loopback
 */
record UpOptions(
    int members,
    int portBase,
    Path dataDir,
    boolean tls,
    boolean restart,
    String cors,
    boolean help) {
  static final String USAGE =
      """
      keelson up: start a cluster on this machine and watch it

      Usage: keelson up [options]

        --members=1|3|5      how many members (3)
        --data-dir=DIR       where they keep their data, also after they stop (keelson-data)
        --port-base=N        the first member's client port (2379); the second's is N+20000, the
                             third's N+30000 and so on; peers use the port after
        --tls                encrypt all connections, with certificates that are made in DIR/tls
        --cors=ORIGIN,...    web pages that may use the cluster, as scheme://host[:port] or '*';
                             pages on localhost always may, and all others are refused
        --no-restart         leave a member down that died
        --help               print this

      Ctrl-C stops all members; the next start finds the data again.
      """;

  private static final List<String> NAMES =
      List.of("members", "data-dir", "port-base", "tls", "cors", "no-restart", "help");
  private static final Set<String> SWITCHES = Set.of("tls", "no-restart", "help", "h");
  private static final int LAST_PORT = 65_535;

  static UpOptions parse(List<String> args) throws UpException {
    var options =
        new UpOptions(0, 0, Path.of("keelson-data"), false, true, HttpPolicy.LOOPBACK, false);
    Iterator<String> words = args.iterator();
    while (words.hasNext()) {
      options = options.with(words.next(), words);
    }
    return options;
  }

  private UpOptions with(String word, Iterator<String> rest) throws UpException {
    if (!word.startsWith("-")) {
      throw new UpException("'" + word + "' is no option; see keelson up --help");
    }
    String bare = word.substring(word.startsWith("--") ? 2 : 1);
    int equals = bare.indexOf('=');
    String name = equals < 0 ? bare : bare.substring(0, equals);
    boolean isSwitch = SWITCHES.contains(name);
    if (isSwitch && equals >= 0) {
      throw new UpException("--" + name + " takes no value");
    }
    if (!isSwitch && !NAMES.contains(name)) {
      String nearest = FlagSuggestion.nearest(name, NAMES).orElseThrow();
      throw new UpException("unknown option --" + name + "; did you mean --" + nearest + "?");
    }
    if (!isSwitch && equals < 0 && !rest.hasNext()) {
      throw new UpException("--" + name + " needs a value");
    }
    String value = isSwitch ? "" : equals < 0 ? rest.next() : bare.substring(equals + 1);
    return switch (name) {
      case "members" ->
          new UpOptions(memberCount(value), portBase, dataDir, tls, restart, cors, help);
      case "port-base" -> new UpOptions(members, port(value), dataDir, tls, restart, cors, help);
      case "data-dir" ->
          new UpOptions(members, portBase, directory(value), tls, restart, cors, help);
      case "tls" -> new UpOptions(members, portBase, dataDir, true, restart, cors, help);
      case "cors" -> new UpOptions(members, portBase, dataDir, tls, restart, corsWith(value), help);
      case "no-restart" -> new UpOptions(members, portBase, dataDir, tls, false, cors, help);
      default -> new UpOptions(members, portBase, dataDir, tls, restart, cors, true);
    };
  }

  private String corsWith(String origins) throws UpException {
    for (String origin : origins.split(",", -1)) {
      if (!HttpPolicy.isValidOrigin(origin.strip())) {
        throw new UpException(
            "--cors=%s: '%s' is not an origin; use scheme://host[:port] or '*'"
                .formatted(origins, origin));
      }
    }
    return cors + "," + origins;
  }

  private static int memberCount(String value) throws UpException {
    return switch (value) {
      case "1" -> 1;
      case "3" -> 3;
      case "5" -> 5;
      default -> throw new UpException("--members=" + value + ": must be 1, 3 or 5");
    };
  }

  private static int port(String value) throws UpException {
    try {
      int port = Integer.parseInt(value);
      if (port >= 1 && port <= LAST_PORT) {
        return port;
      }
    } catch (NumberFormatException e) {
      // Rejected below, like a number out of range.
    }
    throw new UpException("--port-base=" + value + ": must be a number from 1 to " + LAST_PORT);
  }

  private static Path directory(String value) throws UpException {
    if (value.isBlank()) {
      throw new UpException("--data-dir=" + value + ": must be a directory");
    }
    try {
      return Path.of(value);
    } catch (InvalidPathException e) {
      throw new UpException("--data-dir=" + value + ": " + PathRefusal.reason(e));
    }
  }
}
