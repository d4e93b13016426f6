package dev.keelson.cli.ctl;

import dev.keelson.api.console.RightsRequest;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.UnsupportedException;
import dev.keelson.server.support.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Makes an offered command reach the same cluster, as the same user, as the present command.
 * Settings from environment variables are left out, and passwords and tokens are never printed.
 */
public final class FollowUp {
  /** Adds no flags. */
  public static final FollowUp NONE = new FollowUp(List.of());

  private static final List<String> ADDRESS =
      List.of("endpoints", "discovery-srv", "discovery-srv-name", "insecure-discovery");

  /** These also exist with the prefix {@code dest-}, for a command's second cluster. */
  private static final List<String> ACCESS =
      List.of("insecure-transport", "cacert", "cert", "key", "user");

  private static final String PROGRAM = "keelson";
  private static final Pattern INLINE = Pattern.compile("`(keelson [^`]+)`");

  /** A word as {@link ShellCommand} quotes it. */
  private static final Pattern WORD = Pattern.compile("(?:'[^']*+'|\"[^\"]*+\"|\\\\.|[^ '\"])++");

  /** Commands that call no member. Without arguments, {@code migrate} is only being named. */
  private static final Pattern LOCAL =
      Pattern.compile(
          "keelson ((up|recover|snapshot (restore|salvage|status|verify))( .*)?|migrate)");

  private final List<String> flags;

  private FollowUp(List<String> flags) {
    this.flags = flags;
  }

  /** For a command line to which no variables have been added yet. */
  static FollowUp of(Arguments typed) {
    var flags = new ArrayList<String>();
    flags.addAll(given(typed, "", ADDRESS));
    flags.addAll(given(typed, "", List.of("insecure-skip-tls-verify")));
    flags.addAll(given(typed, "", ACCESS));
    if (!typed.text("auth-jwt-token").isEmpty()) {
      flags.add("--auth-jwt-token=TOKEN");
    }
    return new FollowUp(flags);
  }

  /** For a command's second cluster, which is called with the usual user unless it has its own. */
  FollowUp ofDestination(Arguments arguments, List<String> endpoints) {
    var own = new ArrayList<>(given(arguments, "dest-", ACCESS));
    if (!arguments.isGiven("dest-user")) {
      flags.stream().filter(flag -> flag.matches("--(user|auth-jwt-token)=.*")).forEach(own::add);
    }
    return new FollowUp(own).at(endpoints);
  }

  private static List<String> given(Arguments arguments, String prefix, List<String> names) {
    var flags = new ArrayList<String>();
    for (String name : names) {
      if (arguments.isGiven(prefix + name)) {
        String value = arguments.text(prefix + name);
        flags.add("--" + name + "=" + (name.equals("user") ? user(value) : value));
      }
    }
    return flags;
  }

  /** Names these endpoints, whatever the environment says. */
  public FollowUp at(List<String> endpoints) {
    var others = flags.stream().filter(flag -> !ADDRESS.contains(nameOf(flag)));
    return new FollowUp(
        Stream.concat(Stream.of("--endpoints=" + String.join(",", endpoints)), others).toList());
  }

  /** The text of a {@code keelson} command, with the connection flags. */
  public String command(ShellCommand command) {
    return completed(command.toString());
  }

  /** Completes the commands in backticks, except those that already name their cluster. */
  public String in(String message) {
    return replace(message, false);
  }

  /** Completes all commands in backticks. Those with endpoints must be meant for this cluster. */
  public String inAdvice(String advice) {
    return replace(advice, true);
  }

  private String replace(String message, boolean all) {
    return INLINE
        .matcher(message)
        .replaceAll(
            found ->
                Matcher.quoteReplacement(
                    all || !found.group().contains(" --endpoints=")
                        ? "`" + completed(found.group(1)) + "`"
                        : found.group()));
  }

  private String completed(String line) {
    var words = new ArrayList<>(WORD.matcher(line).results().map(MatchResult::group).toList());
    int end = words.contains("--") ? words.indexOf("--") : words.size();
    var present =
        words.subList(0, end).stream()
            .filter(word -> word.startsWith("--"))
            .map(FollowUp::nameOf)
            .toList();
    var added =
        flagsFor(line)
            .filter(flag -> !present.contains(nameOf(flag)))
            .filter(flag -> !(present.contains("endpoints") && ADDRESS.contains(nameOf(flag))));
    words.addAll(end, added.map(ShellCommand::quoteFlag).toList());
    // A source checkout has no keelson on the PATH.
    words.set(0, ShellCommand.quote(System.getProperty("keelson.command", PROGRAM)));
    return String.join(" ", words);
  }

  private Stream<String> flagsFor(String line) {
    if (LOCAL.matcher(line).matches()) {
      return Stream.empty();
    }
    // An offered migration has the present cluster as its destination.
    return line.startsWith(PROGRAM + " migrate ")
        ? flags.stream()
            .filter(flag -> ACCESS.contains(nameOf(flag)))
            .map(flag -> "--dest-" + flag.substring(2))
        : flags.stream();
  }

  private static String nameOf(String flag) {
    return flag.substring(2).split("=", 2)[0];
  }

  /** The shell commands that make later commands in this environment use the endpoints. */
  public static List<String> exports(String endpoints, Map<String, String> environment) {
    return Stream.of("ETCDCTL_ENDPOINTS", Variables.OWN_ENDPOINTS)
        .filter(name -> !name.equals(Variables.OWN_ENDPOINTS) || environment.containsKey(name))
        .map(name -> "export " + ShellCommand.quoteFlag(name + "=" + endpoints))
        .toList();
  }

  /** Whether the command has an identity, which may have access to only some keys. */
  public static boolean mayBeRestricted(Arguments arguments) {
    String user = user(arguments.text("user"));
    return user.isEmpty()
        ? arguments.isGiven("cert") || arguments.isGiven("auth-jwt-token")
        : !user.equals("root");
  }

  /** Whether the cluster lacks the extensions that {@code undo} and {@code history} need. */
  static boolean isEtcd(Session session) {
    try {
      session.readLocally(InspectGrpc.getRightsMethod(), RightsRequest.getDefaultInstance());
      return false;
    } catch (KeelsonException | CtlException e) {
      return e instanceof UnsupportedException;
    }
  }

  private static String user(String login) {
    return login.split(":", 2)[0];
  }
}
