package dev.keelson.server.maintenance.diagnosis;

/**
 * One result of the diagnosis.
 *
 * @param about a member, an endpoint or a directory; {@code cluster} for all members
 * @param problem a phrase whose subject is {@code about}
 * @param advice what to do; commands are in backticks, with placeholders in capitals
 */
public record Finding(Level level, String about, String problem, String advice) {
  static final String CLUSTER = "cluster";

  /** How soon an operator must act; the exit code of the command. */
  public enum Level {
    /** Worth knowing, but also true of healthy clusters. */
    NOTE(0),
    WARNING(1),
    ACT_NOW(2);

    private final int exitCode;

    Level(int exitCode) {
      this.exitCode = exitCode;
    }

    public int exitCode() {
      return exitCode;
    }
  }
}
