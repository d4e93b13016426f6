package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.Output;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Optional;
import java.util.function.Consumer;

/** The input and output of a command. */
public final class Terminal implements AutoCloseable {
  private final InputStream in;
  private final Output out;
  private final PrintStream err;

  Terminal(InputStream in, OutputStream out, PrintStream err) {
    this.in = in;
    this.out = new Output(out);
    this.err = err;
  }

  /** The standard streams of this process. */
  public static Terminal ofProcess() {
    return new Terminal(System.in, new FileOutputStream(FileDescriptor.out), System.err);
  }

  public Output out() {
    return out;
  }

  InputStream in() {
    return in;
  }

  /** Prints a line to standard error, after everything printed so far. */
  public void say(String line) {
    out.flush();
    err.println(line);
  }

  /** Prints a prompt if standard input is a terminal; a pipe needs none. */
  void announceInput(String line) {
    if (console().isPresent()) {
      say(line);
    }
  }

  /** Where a line can be drawn that the next one replaces; empty if nobody looks. */
  public Optional<Consumer<String>> screen() {
    return console()
        .map(
            _ ->
                line -> {
                  err.print(line);
                  err.flush();
                });
  }

  /** Reads all of standard input. */
  byte[] input() throws CtlException {
    try {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new CtlException(
          CtlException.BAD_INPUT, "failed to read standard input: " + e.getMessage());
    }
  }

  /** Asks for a password, which is not shown. */
  static String password(String prompt) throws CtlException {
    return console()
        .map(console -> console.readPassword("%s", prompt))
        .map(String::new)
        .orElseThrow(
            () ->
                new CtlException(
                    CtlException.BAD_ARGS,
                    "cannot prompt for a password without a terminal: use name:password"));
  }

  /** The terminal; empty if input or output is none. */
  private static Optional<Console> console() {
    return Optional.ofNullable(System.console()).filter(Console::isTerminal);
  }

  @Override
  public void close() {
    out.flush();
  }
}
