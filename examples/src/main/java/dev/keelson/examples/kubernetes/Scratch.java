package dev.keelson.examples.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A temporary directory, and programs that work in it. Nothing of either is left when this JVM
 * ends, even if it is killed: a shell reads the programs' ids from a pipe whose other end only this
 * JVM has, and removes all that is left once that is closed. Thread-safe.
 */
public final class Scratch implements AutoCloseable {
  // Ctrl-C reaches the shell as well, before it has done its work.
  private static final String SWEEPER =
      """
      trap '' HUP INT TERM
      programs=
      while read -r program; do
        case $program in
          none) programs= ;;
          *) programs="$programs $program" ;;
        esac
      done
      [ -z "$programs" ] || kill -9 $programs
      rm -rf "$1"
      """;

  private final Path directory;
  private final Process sweeper;
  private final Map<String, Process> programs = new LinkedHashMap<>();
  private boolean closed;

  private Scratch(Path directory, Process sweeper) {
    this.directory = directory;
    this.sweeper = sweeper;
  }

  public static Scratch create() throws IOException {
    Path directory = Files.createTempDirectory("keelson-kubernetes");
    return new Scratch(
        directory,
        new ProcessBuilder("sh", "-c", SWEEPER, "sweeper", directory.toString())
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.DISCARD)
            .start());
  }

  Path directory() {
    return directory;
  }

  /** Starts a program, whose output goes into a file of the directory. */
  synchronized void start(Path program, List<String> flags) throws IOException {
    String name = String.valueOf(program.getFileName());
    var process = new ProcessBuilder(program.toString()).directory(directory.toFile());
    process.command().addAll(flags);
    if (closed) {
      throw new IllegalStateException("the example has stopped");
    }
    var started =
        process
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(log(name).toFile()))
            .start();
    programs.put(name, started);
    tell(Long.toString(started.pid()));
  }

  /** Throws if a program has ended by itself. */
  void requireAlive() {
    ended()
        .ifPresent(
            reason -> {
              throw new IllegalStateException(reason);
            });
  }

  /** The name of a program that has ended by itself, and its last words. */
  synchronized Optional<String> ended() {
    return programs.entrySet().stream()
        .filter(program -> !closed && !program.getValue().isAlive())
        .map(program -> program.getKey() + " exited: " + lastWords(program.getKey()))
        .findFirst();
  }

  private String lastWords(String program) {
    try (var lines = Files.lines(log(program), UTF_8)) {
      return lines.filter(line -> !line.isBlank()).reduce("", (_, last) -> last);
    } catch (IOException | UncheckedIOException e) {
      return "cannot read its log: " + e.getMessage();
    }
  }

  private Path log(String program) {
    return directory.resolve(program + ".log");
  }

  /** Kills the programs, and deletes the directory. */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    programs.values().forEach(Process::destroyForcibly);
    programs.values().forEach(program -> program.onExit().join());
    try {
      // Their ids may belong to others from now on.
      tell("none");
      sweeper.getOutputStream().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    sweeper.onExit().join();
  }

  private void tell(String word) throws IOException {
    var pipe = sweeper.getOutputStream();
    pipe.write((word + "\n").getBytes(UTF_8));
    pipe.flush();
  }
}
