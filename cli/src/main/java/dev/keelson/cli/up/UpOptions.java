package dev.keelson.cli.up;

import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.server.config.HttpPolicy;
import dev.keelson.server.config.PathRefusal;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/**
 * The options of {@code keelson up}.
 *
 * @param members 0 if not given: the number of the existing cluster, or three
 * @param portBase 0 if not given: that of the existing cluster, or 2379
 * @param tls false if not given: an existing cluster keeps what it was made with
 * @param cors the members' {@code --cors}, which refuses every page that it does not list
 */
record UpOptions(
    int members,
    int portBase,
    Path dataDir,
    boolean tls,
    boolean restart,
    String cors,
    boolean demo,
    boolean help) {
  static final String USAGE =
      """
      keelson up: start and supervise a local cluster

      Usage: keelson up [options]

        --members=1|3|5      number of members (default 3)
        --data-dir=DIR       directory for the members' data and logs (default keelson-data)
        --port-base=N        client port of the first member (default 2379); the second uses
                             N+20000, the third N+30000, and so on; peer port = client port + 1
        --tls                use TLS for all connections, with certificates generated in DIR/tls
        --cors=ORIGIN,...    web origins to allow in addition to the console, as
                             scheme://host[:port], 'loopback' or '*'
        --demo               load sample data into an empty store, and run a light workload
        --no-restart         do not restart a member that exits
        --help               show this help

      Example:
        keelson up --demo --data-dir=demo-data

      Ctrl-C stops all members. Their data is kept for the next start.
      """;

  /** {@link #USAGE} describes them. */
  private static final List<Flag> FLAGS =
      List.of(
          Flag.text("members", "", ""),
          Flag.text("data-dir", "keelson-data", ""),
          Flag.text("port-base", "", ""),
          Flag.on("tls", ""),
          Flag.list("cors", "", ""),
          Flag.on("demo", ""),
          Flag.on("no-restart", ""),
          Flag.on("help", ""),
          Flag.on("h", ""));

  private static final int LAST_PORT = 65_535;

  static UpOptions parse(List<String> args) throws UpException {
    Arguments given;
    try {
      given = Arguments.parseLongFlags(args, FLAGS);
    } catch (CtlException e) {
      throw new UpException(e.line());
    }
    if (!given.words().isEmpty()) {
      throw new UpException(
          "unexpected argument '" + given.words().getFirst() + "'; see keelson up --help");
    }
    for (Flag flag : FLAGS) {
      // --tls=false could not turn TLS off in an existing cluster.
      if (flag.kind() == Flag.Kind.SWITCH
          && given.isGiven(flag.name())
          && !given.isOn(flag.name())) {
        throw new UpException("--" + flag.name() + " takes no value");
      }
    }
    return new UpOptions(
        given.isGiven("members") ? memberCount(given.text("members")) : 0,
        given.isGiven("port-base") ? port(given.text("port-base")) : 0,
        directory(given.text("data-dir")),
        given.isOn("tls"),
        !given.isOn("no-restart"),
        given.isGiven("cors") ? corsWith(given.text("cors")) : HttpPolicy.NONE,
        given.isOn("demo"),
        given.isOn("help") || given.isOn("h"));
  }

  private static String corsWith(String origins) throws UpException {
    for (String origin : origins.split(",", -1)) {
      if (!HttpPolicy.isValidOrigin(origin.strip())) {
        throw new UpException(
            "--cors=%s: '%s' is not an origin; use scheme://host[:port] or '*'"
                .formatted(origins, origin));
      }
    }
    return HttpPolicy.NONE + "," + origins;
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
