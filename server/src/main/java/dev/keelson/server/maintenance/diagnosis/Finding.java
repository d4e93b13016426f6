package dev.keelson.server.maintenance.diagnosis;

/**
 * One result of the diagnosis.
 *
 * @param about a member, an endpoint or a directory; {@code cluster} for all members
 * @param problem a phrase whose subject is {@code about}
 * @param advice what to do; commands are in backticks, with placeholders in capitals
 * @param isImpairment whether clients or a restore fail now, rather than being at risk
 */
public record Finding(
    Level level, String about, String problem, String advice, boolean isImpairment) {
  static final String CLUSTER = "cluster";

  public Finding(Level level, String about, String problem, String advice) {
    this(level, about, problem, advice, level == Level.ACT_NOW);
  }

  /** A warning that also makes the console show the cluster as degraded. */
  static Finding impairment(String about, String problem, String advice) {
    return new Finding(Level.WARNING, about, problem, advice, true);
  }

  public Finding withAdvice(String other) {
    return new Finding(level, about, problem, other, isImpairment);
  }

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
