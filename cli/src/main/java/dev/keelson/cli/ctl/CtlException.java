package dev.keelson.cli.ctl;

import java.util.List;

/** Ends a command with one line on standard error and one of etcdctl's exit codes. */
public final class CtlException extends Exception {
  /** The server refused, or did not answer. */
  public static final int FAILED = 1;

  /** A call about a lease failed. */
  public static final int BAD_CONNECTION = 2;

  /** Standard input has invalid content. */
  public static final int BAD_INPUT = 3;

  /** A flag has an invalid value, or the command lacks the output format. */
  public static final int BAD_FEATURE = 4;

  /** The server ended a watch. */
  public static final int INTERRUPTED = 5;

  /** Arguments are missing, or there are too many. */
  public static final int BAD_ARGS = 128;

  private static final long serialVersionUID = 1L;

  private final int exitCode;
  private boolean keepsLineBreaks;

  public CtlException(int exitCode, String line) {
    super(line);
    this.exitCode = exitCode;
  }

  /** Ends the command with {@link #FAILED}. */
  public static CtlException failed(String line) {
    return new CtlException(FAILED, line);
  }

  /** Ends the command with {@link #BAD_ARGS}. */
  public static CtlException badArgs(String line) {
    return new CtlException(BAD_ARGS, line);
  }

  /** Ends a command whose thread was interrupted, with {@link #FAILED}. */
  public static CtlException interrupted() {
    return failed("interrupted");
  }

  /** Ends the command without a further line. */
  static CtlException withoutLine(int exitCode) {
    return new CtlException(exitCode, "");
  }

  /** For a message of several lines. In other messages, line breaks are escaped. */
  static CtlException ofLines(int exitCode, String lines) {
    var failure = new CtlException(exitCode, lines);
    failure.keepsLineBreaks = true;
    return failure;
  }

  /** The same failure, with the connection flags in the commands that it offers. */
  CtlException completed(FollowUp followUp) {
    var failure = new CtlException(exitCode, followUp.in(line()));
    failure.keepsLineBreaks = keepsLineBreaks;
    return failure;
  }

  /** The lines to print. */
  List<String> report() {
    String text = "Error: " + line();
    return keepsLineBreaks ? text.lines().toList() : List.of(text);
  }

  public int exitCode() {
    return exitCode;
  }

  /** The line; empty if everything was printed already. */
  public String line() {
    return String.valueOf(getMessage());
  }
}
