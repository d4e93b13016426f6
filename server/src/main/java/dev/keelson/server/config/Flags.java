package dev.keelson.server.config;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;

/**
 * Parses the command line in the syntax of Go's flags, like etcd: {@code --f=v}, {@code --f v}, one
 * dash or two; a boolean is {@code --f} or {@code --f=false}. The last of equal flags wins.
 */
final class Flags {
  private Flags() {}

  /**
   * Parses the arguments of a command line.
   *
   * @param ignored collects etcd's flags that are accepted without effect
   */
  static Settings parse(Dialect dialect, List<String> args, IgnoredSettings ignored)
      throws ConfigException {
    var given = new EnumMap<Flag, Settings.Given>(Flag.class);
    Iterator<String> words = args.iterator();
    while (words.hasNext()) {
      String argument = words.next();
      if (dialect == Dialect.ETCD && argument.equals("--") && !words.hasNext()) {
        break;
      }
      String word = nameIn(dialect, argument);
      int equals = word.indexOf('=');
      String name = equals < 0 ? word : word.substring(0, equals);
      var etcds = EtcdFlag.named(dialect, name);
      if (etcds.isPresent()) {
        boolean isSwitch = etcds.get().isSwitch();
        String value = equals < 0 ? valueAfter(name, isSwitch, words) : word.substring(equals + 1);
        var refusal = dialect.refusal(etcds.get(), value);
        if (refusal.isPresent()) {
          throw ConfigException.badUsage("flag --" + name + " " + refusal.get());
        }
        ignored.add("--" + name, name, value);
        continue;
      }
      Flag flag = find(dialect, name);
      boolean isSwitch = flag.isBoolean();
      String value = equals < 0 ? valueAfter(name, isSwitch, words) : word.substring(equals + 1);
      var mistake = FeatureGates.mistakeIn(flag == Flag.FEATURE_GATES ? value : "");
      if (mistake.isPresent()) {
        throw ConfigException.badUsage("flag --" + name + " " + mistake.get());
      }
      given.put(flag, new Settings.Given(isSwitch ? bool(flag, value) : value, "--" + name));
    }
    return new Settings(given);
  }

  private static String nameIn(Dialect dialect, String word) throws ConfigException {
    if (!word.startsWith("-") || word.equals("-") || word.equals("--")) {
      String line = "'" + word + "' is not a flag; specify each setting as --flag=value";
      throw dialect == Dialect.ETCD
          ? ConfigException.invalid(line)
          : ConfigException.badUsage(line);
    }
    return word.startsWith("--") ? word.substring(2) : word.substring(1);
  }

  private static Flag find(Dialect dialect, String name) throws ConfigException {
    if (name.equals("h")) {
      return Flag.HELP;
    }
    var known = Flag.named(name).or(() -> FormerName.flag(dialect, name));
    if (known.isPresent()) {
      return known.get();
    }
    throw ConfigException.badUsage("unknown flag --" + name + didYouMean(name));
  }

  private static String didYouMean(String name) {
    return FlagSuggestion.nearest(FormerName.today(name).orElse(name), Flag.visibleNames())
        .map(nearest -> "; did you mean --" + nearest + "?")
        .orElse("");
  }

  private static String valueAfter(String name, boolean isSwitch, Iterator<String> words)
      throws ConfigException {
    if (isSwitch) {
      return "true";
    }
    if (!words.hasNext()) {
      throw ConfigException.badUsage("flag --" + name + " needs a value");
    }
    return words.next();
  }

  private static String bool(Flag flag, String value) throws ConfigException {
    return Switch.parse(value)
        .map(String::valueOf)
        .orElseThrow(
            () ->
                ConfigException.badUsage(
                    "--" + flag.flagName() + "=" + value + ": must be true or false"));
  }

  static String help(Dialect dialect) {
    String program = dialect == Dialect.ETCD ? "etcd" : "keelson server";
    var lines = new ArrayList<String>();
    lines.add(program + ": run a cluster member");
    lines.add("");
    lines.add("Usage: " + program + " [--flag=value ...]");
    lines.add("Example: " + program + " --name=m1 --data-dir=/var/lib/keelson");
    lines.add("");
    lines.add(
        "You can also set each flag with an environment variable (%s for --name)"
            .formatted(dialect.variable("name")));
    lines.add("or in the file specified by --config-file.");
    if (dialect == Dialect.ETCD) {
      lines.add(
          "Other etcd flags are accepted and ignored. A flag is rejected if ignoring it would");
      lines.add("change the cluster membership.");
    }
    for (Section section : Section.values()) {
      if (section == Section.HIDDEN) {
        continue;
      }
      lines.add("");
      lines.add(section.title() + ":");
      for (Flag flag : Flag.values()) {
        if (flag.section() == section) {
          lines.add("  --%s%s".formatted(flag.flagName(), defaultIn(flag)));
          lines.add("        " + flag.meaning());
        }
      }
    }
    return String.join("\n", lines) + "\n";
  }

  private static String defaultIn(Flag flag) {
    return flag.isCommandLineOnly() || flag.defaultText().isEmpty() ? "" : "=" + flag.defaultText();
  }
}
