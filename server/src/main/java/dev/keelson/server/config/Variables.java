package dev.keelson.server.config;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Settings from environment variables. Empty variables are ignored, and unknown ones only cause a
 * warning: Kubernetes invents variables such as {@code ETCD_SERVICE_HOST} for a service of that
 * name.
 */
final class Variables {
  /** Read by the launcher or by the client commands. */
  private static final Set<String> OF_OTHERS =
      Set.of(
          "KEELSON_JAVA_HOME",
          "KEELSON_JAVA_OPTS",
          "KEELSON_DUMP_DIR",
          "KEELSON_ENDPOINTS",
          MemoryPlan.MEMBERS_VARIABLE);

  /** Matter to etcd's own program alone. */
  private static final Set<String> OF_ETCDS_PROGRAM =
      Set.of("ETCD_UNSUPPORTED_ARCH", "ETCD_VERIFY");

  private final Dialect dialect;
  private final Map<String, String> given;

  Variables(Dialect dialect, Map<String, String> environment) {
    this.dialect = dialect;
    this.given = beginningWith(dialect.prefix(), environment);
  }

  private static Map<String, String> beginningWith(String prefix, Map<String, String> environment) {
    var found = new TreeMap<String, String>();
    environment.forEach(
        (name, value) -> {
          if (name.startsWith(prefix) && !value.isEmpty()) {
            found.put(name, value);
          }
        });
    return found;
  }

  /** The value of a flag's variable; empty if it is not set. */
  String text(Flag flag) {
    return given.getOrDefault(dialect.variable(flag.flagName()), "");
  }

  /**
   * Reads all variables.
   *
   * @param ignored has the flags that were accepted without effect, and takes such variables
   */
  Settings read(IgnoredSettings ignored, List<String> warnings) throws ConfigException {
    var settings = new EnumMap<Flag, Settings.Given>(Flag.class);
    var others = new TreeMap<>(given);
    for (Flag flag : Flag.values()) {
      String variable = dialect.variable(flag.flagName());
      String value = others.remove(variable);
      if (value == null) {
        continue;
      }
      if (flag.isCommandLineOnly()) {
        warnings.add("environment variable " + variable + " has no effect");
      } else {
        settings.put(flag, new Settings.Given(value, variable));
      }
    }
    others.keySet().removeAll(OF_OTHERS);
    others.keySet().removeAll(OF_ETCDS_PROGRAM);
    others.keySet().removeIf(variable -> renamed(variable).isPresent());
    for (var other : others.entrySet()) {
      if (dialect == Dialect.ETCD) {
        readEtcds(other.getKey(), other.getValue(), ignored);
      } else {
        warnOfUnknown(other.getKey(), other.getValue(), warnings);
      }
    }
    return new Settings(settings);
  }

  /** What variables set by a {@link FormerName}; it yields to any setting by today's name. */
  Settings byFormerNames() {
    var settings = new EnumMap<Flag, Settings.Given>(Flag.class);
    given.forEach(
        (variable, value) ->
            renamed(variable)
                .ifPresent(flag -> settings.put(flag, new Settings.Given(value, variable))));
    return new Settings(settings);
  }

  private Optional<Flag> renamed(String variable) {
    return FormerName.flag(dialect, dialect.flagName(variable));
  }

  private void readEtcds(String variable, String value, IgnoredSettings ignored)
      throws ConfigException {
    String name = dialect.flagName(variable);
    var etcds = EtcdFlag.named(name);
    if (etcds.isEmpty()) {
      ignored.addUnknown(variable);
      return;
    }
    if (ignored.has("--" + name)) {
      throw refuseBoth(variable, name);
    }
    var refusal = dialect.refusal(etcds.get(), value);
    if (refusal.isPresent()) {
      throw ConfigException.invalid("%s=%s %s".formatted(variable, value, refusal.get()));
    }
    ignored.add(variable, name, value);
  }

  private void warnOfUnknown(String variable, String value, List<String> warnings) {
    String name = dialect.flagName(variable);
    var etcds = EtcdFlag.named(name);
    if (etcds.isEmpty()) {
      warnings.add("unknown environment variable " + variable);
    } else if (!etcds.get().asksForNothing(value)) {
      warnings.add(
          ("environment variable %s has no effect: --%s is an etcd flag that this version does"
                  + " not support")
              .formatted(variable, name));
    }
  }

  /** Warns of variables that only the other program reads. */
  static void warnOfOther(Dialect read, Map<String, String> environment, List<String> warnings) {
    var other = read == Dialect.ETCD ? Dialect.KEELSON : Dialect.ETCD;
    var unread = beginningWith(other.prefix(), environment).keySet();
    unread.removeAll(OF_OTHERS);
    if (!unread.isEmpty()) {
      warnings.add(
          "'%s' ignores these environment variables: %s; only '%s' reads them"
              .formatted(
                  read == Dialect.ETCD ? "keelson etcd" : "keelson server",
                  String.join(", ", unread),
                  read == Dialect.ETCD ? "keelson server" : "keelson etcd"));
    }
  }

  /** Joins flags and environment; a setting in both is refused, like in etcd. */
  static Settings join(Settings flags, Settings environment) throws ConfigException {
    for (var variable : environment.given().entrySet()) {
      if (flags.has(variable.getKey())) {
        throw refuseBoth(variable.getValue().place(), variable.getKey().flagName());
      }
    }
    return flags.over(environment);
  }

  private static ConfigException refuseBoth(String variable, String flagName) {
    return ConfigException.invalid(
        "both %s and --%s are set; specify only one of them".formatted(variable, flagName));
  }
}
