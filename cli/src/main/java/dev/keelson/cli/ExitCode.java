package dev.keelson.cli;

/** Exit codes of the commands. The documentation explains each to operators. */
public final class ExitCode {
  /** Success. */
  public static final int OK = 0;

  /** The configuration is invalid, or the start failed. */
  public static final int FAILED = 1;

  /** The command line is invalid. */
  public static final int USAGE = 2;

  private ExitCode() {}
}
