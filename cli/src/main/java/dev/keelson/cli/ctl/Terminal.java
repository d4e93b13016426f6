package dev.keelson.cli.ctl;

import dev.keelson.api.keys.DisplayText;
import dev.keelson.cli.ctl.print.Output;
import dev.keelson.cli.ctl.print.RawText;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The input and output of a command. */
public final class Terminal implements AutoCloseable {
  private final InputStream in;
  private final Output out;
  private final PrintStream err;
  private final boolean ofProcess;
  private final CountDownLatch finished = new CountDownLatch(1);
  private boolean keepsExitCode;

  Terminal(InputStream in, OutputStream out, PrintStream err) {
    this(in, out, err, false);
  }

  private Terminal(InputStream in, OutputStream out, PrintStream err, boolean ofProcess) {
    this.ofProcess = ofProcess;
    this.in = in;
    this.out = new Output(out);
    this.err = err;
  }

  /** The standard streams of this process. */
  public static Terminal ofProcess() {
    return new Terminal(System.in, new FileOutputStream(FileDescriptor.out), System.err, true);
  }

  public Output out() {
    return out;
  }

  /** Whether the command has the process to itself, with its signals and threads. */
  boolean isOfProcess() {
    return ofProcess;
  }

  /** Standard input as lines of {@link RawText}. */
  BufferedReader lines() {
    return new BufferedReader(new InputStreamReader(in, StandardCharsets.ISO_8859_1)) {
      @Override
      public @Nullable String readLine() throws IOException {
        String line = super.readLine();
        return line == null ? null : RawText.of(line.getBytes(StandardCharsets.ISO_8859_1));
      }
    };
  }

  /** Reads one line of standard input and no more; empty at the end of the input. */
  Optional<String> line() throws CtlException {
    var line = new ByteArrayOutputStream();
    try {
      int next = in.read();
      if (next < 0) {
        return Optional.empty();
      }
      for (; next >= 0 && next != '\n'; next = in.read()) {
        line.write(next);
      }
    } catch (IOException e) {
      throw unreadable(e);
    }
    return Optional.of(RawText.of(line.toByteArray()).replaceFirst("\r$", ""));
  }

  /** Prints a line to standard error, after everything printed so far. Escapes stored text. */
  public void say(String line) {
    out.flush();
    err.println(DisplayText.line(line));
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

  /** Standard input, for content of any size. */
  public InputStream stream() {
    return in;
  }

  /** Reads all of standard input. */
  byte[] input() throws CtlException {
    try {
      return in.readAllBytes();
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private static CtlException unreadable(IOException cause) {
    return new CtlException(
        CtlException.BAD_INPUT, "failed to read standard input: " + cause.getMessage());
  }

  /** Asks for a password. Like the original, etcdctl also reads it from a pipe or a file. */
  String password(String prompt, Program program) throws CtlException {
    Optional<String> piped =
        program == Program.ETCDCTL && !isTyped() ? line() : Optional.<String>empty();
    if (piped.isEmpty()) {
      return password(prompt);
    }
    out.line(prompt);
    return piped.get();
  }

  /** Whether standard input may be a terminal, which would echo a password. */
  private boolean isTyped() {
    try {
      return ofProcess && Files.readSymbolicLink(Path.of("/proc/self/fd/0")).startsWith("/dev");
    } catch (IOException e) {
      return true;
    }
  }

  /** Asks for a password, which is not shown. */
  static String password(String prompt) throws CtlException {
    return console()
        .map(console -> console.readPassword("%s", prompt))
        .map(String::new)
        .or(() -> passwordFromTty(prompt))
        .orElseThrow(
            () ->
                CtlException.badArgs(
                    "cannot prompt for a password without a terminal: use name:password"));
  }

  /** Java has no console if a command's input or output is redirected. */
  private static Optional<String> passwordFromTty(String prompt) {
    String script =
        """
        [ -t 2 ] && saved=$(stty -g) || exit 1
        trap 'stty "$saved"; echo >&2' EXIT
        trap 'exit 1' INT TERM
        stty -echo && printf %s "$1" >&2 && IFS= read -r line && printf %s "$line"
        """;
    try {
      Process shell =
          new ProcessBuilder("sh", "-c", script, "sh", prompt)
              .redirectInput(new File("/dev/tty"))
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      String typed = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return shell.onExit().join().exitValue() == 0 ? Optional.of(typed) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty(); // no controlling terminal, or no shell
    }
  }

  /** The terminal; empty if input or output is none. */
  private static Optional<Console> console() {
    return Optional.ofNullable(System.console()).filter(Console::isTerminal);
  }

  /**
   * Lets the command's exit code take precedence over a signal that an {@link Interruption}
   * handles.
   */
  public void keepExitCode() {
    keepsExitCode = true;
  }

  /**
   * Called after the command's last output. Does not return if a signal is stopping the process, so
   * that the shutdown hooks complete and the exit code is 128 plus the signal's number.
   */
  void finish() {
    if (ofProcess && !keepsExitCode && Interruption.isExiting()) {
      finished.countDown();
      new Semaphore(0).acquireUninterruptibly();
    }
  }

  void awaitFinish(Duration timeout) {
    try {
      boolean _ = finished.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    out.flush();
  }
}
