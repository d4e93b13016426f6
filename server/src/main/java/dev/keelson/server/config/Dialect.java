package dev.keelson.server.config;

import java.util.Locale;
import java.util.Optional;

/** The program by whose rules settings are read. */
enum Dialect {
  /** {@code keelson server}: what it does not know or can't do is refused. */
  KEELSON("KEELSON_"),
  /** {@code etcd}: command lines, variables and files of installers are taken as they are. */
  ETCD("ETCD_");

  private final String prefix;

  Dialect(String prefix) {
    this.prefix = prefix;
  }

  /** What the names of all environment variables begin with. */
  String prefix() {
    return prefix;
  }

  /** The environment variable of a flag. */
  String variable(String flagName) {
    return prefix + flagName.toUpperCase(Locale.ROOT).replace('-', '_');
  }

  /** The flag of an environment variable. */
  String flagName(String variable) {
    return variable.substring(prefix.length()).toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Why a value of a setting that does not exist here is refused, to be put behind its name; empty
   * if it is accepted.
   */
  Optional<String> refusal(EtcdFlag flag, String value) {
    if (flag.asksForNothing(value)) {
      return Optional.empty();
    }
    if (this == KEELSON || !flag.mayBeMissing()) {
      return Optional.of("is an etcd setting that this version of Keelson does not support");
    }
    return flag.mistakeIn(value);
  }
}
