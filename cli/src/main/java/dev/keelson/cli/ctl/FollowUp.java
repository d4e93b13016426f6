package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.RawText;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes a command that the user can paste into a shell, and that reaches the same cluster. */
public final class FollowUp {
  /** Passwords and tokens are never printed. */
  private static final List<String> REPEATED =
      List.of(
          "endpoints",
          "discovery-srv",
          "discovery-srv-name",
          "insecure-discovery",
          "insecure-transport",
          "insecure-skip-tls-verify",
          "cacert",
          "cert",
          "key",
          "user");

  private static final Pattern PLAIN = Pattern.compile("[\\w@%+=:,./-]+");
  private static final Pattern PRINTABLE = Pattern.compile("[ -~]*");

  private FollowUp() {}

  /**
   * The command with the connection flags of the present command line. Settings from environment
   * variables are left out.
   *
   * @param words the command's name and its arguments
   */
  public static String command(Session session, Arguments arguments, List<String> words) {
    var line = new ArrayList<>(words);
    int flagsEnd = words.contains("--") ? words.indexOf("--") : words.size();
    for (String name : REPEATED.reversed()) {
      if (arguments.isGiven(name) && wasTyped(session, name)) {
        String value = arguments.text(name);
        line.add(flagsEnd, "--" + name + "=" + (name.equals("user") ? user(value) : value));
      }
    }
    return line.stream().map(FollowUp::quoted).collect(Collectors.joining(" ", "keelson ", ""));
  }

  /** Whether the command has an identity, which may have access to only some keys. */
  public static boolean mayBeRestricted(Arguments arguments) {
    String user = user(arguments.text("user"));
    return user.isEmpty()
        ? arguments.isGiven("cert") || arguments.isGiven("auth-jwt-token")
        : !user.equals("root");
  }

  private static boolean wasTyped(Session session, String name) {
    return session.call().words().stream()
        .anyMatch(
            word ->
                word.equals("--" + name)
                    || word.startsWith("--" + name + "=")
                    || (name.equals("discovery-srv") && word.startsWith("-d")));
  }

  private static String user(String login) {
    return login.split(":", 2)[0];
  }

  /** A word as a shell reads it. Bytes that are not printable ASCII need bash's or zsh's quotes. */
  static String quoted(String word) {
    if (PLAIN.matcher(word).matches()) {
      return word;
    }
    if (PRINTABLE.matcher(word).matches()) {
      return "'" + word.replace("'", "'\\''") + "'";
    }
    var text = new StringBuilder("$'");
    for (byte next : RawText.array(word)) {
      boolean literal = next >= ' ' && next <= '~' && next != '\'' && next != '\\';
      text.append(literal ? Character.toString(next) : "\\x%02x".formatted(next));
    }
    return text.append('\'').toString();
  }
}
