package dev.keelson.server.cluster.version;

import dev.keelson.api.command.Command;

/**
 * A set of rules for applying commands. Each command names its level, so its effect depends only on
 * the Raft log (UP-level). A level includes all lower ones, and its rules never change.
 */
public enum FeatureLevel {
  /** The rules of the releases 915c460 and 34c18d46. */
  BASE(0),

  /** No limit on the keys that a request or lease deletes, and commands above 32 MiB. */
  LARGE_REQUESTS(1),

  /** Commands that change quotas by prefix. */
  QUOTAS(2),

  /** Commands that make a cluster the standby of a migration, write to it and promote it. */
  STANDBY(3),
  /** Commands that change the quota of a client. */
  CLIENT_QUOTAS(3);

  /** The highest level that this build supports. */
  public static final FeatureLevel NEWEST = STANDBY;

  private final int number;

  FeatureLevel(int number) {
    this.number = number;
  }

  /** The number in commands, handshakes and metrics. */
  public int number() {
    return number;
  }

  /** Whether the rules of this level apply to the command. */
  public boolean isEnabledFor(Command command) {
    return command.getFeatureLevel() >= number;
  }

  /** Returns the command with at least this level. */
  public Command mark(Command command) {
    return isEnabledFor(command) ? command : command.toBuilder().setFeatureLevel(number).build();
  }
}
