package dev.keelson.cli.ctl;

import dev.keelson.cli.KeelsonCommands;
import dev.keelson.member.testing.Program.Keelson;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * One run of a command in this JVM, or of the native program if one is selected for the tests.
 *
 * @param said the lines on standard output and standard error, in order
 */
public record Run(int exitCode, String said) {
  public static Run of(List<String> words, String input, Map<String, String> environment) {
    return of(call(Program.KEELSON, words, environment), input);
  }

  static Invocation call(Program program, List<String> words, Map<String, String> environment) {
    return new Invocation(program, words, environment, new KeelsonCommands());
  }

  public static Run of(Invocation call, String input) {
    return Keelson.nativeProgram()
        .filter(_ -> call.words().stream().allMatch(Run::canBeAnArgument))
        .map(program -> ofProcess(program, call, input))
        .orElseGet(() -> inThisJvm(call, input));
  }

  /** Linux limits an argument to 128 KiB without zero bytes, and Java passes only valid text. */
  private static boolean canBeAnArgument(String word) {
    return word.length() < 100_000
        && word.indexOf(0) < 0
        && StandardCharsets.UTF_8.newEncoder().canEncode(word);
  }

  private static Run ofProcess(Path program, Invocation call, String input) {
    var command = new ArrayList<>(List.of(program.toString()));
    if (call.program() != Program.KEELSON) {
      command.add(call.program().name().toLowerCase(Locale.ROOT));
    }
    command.addAll(call.words());
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().putAll(call.environment());
    try {
      Path file = Files.writeString(Files.createTempFile("keelson", ".in"), input);
      Process process = builder.redirectInput(file.toFile()).start();
      Files.delete(file);
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Run(process.onExit().join().exitValue(), said);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Run inThisJvm(Invocation call, String input) {
    var said = new ByteArrayOutputStream();
    var terminal =
        new Terminal(
            new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
            said,
            new PrintStream(said, true, StandardCharsets.UTF_8));
    int exitCode = Ctl.run(call, terminal);
    return new Run(exitCode, said.toString(StandardCharsets.UTF_8));
  }

  public static Run of(String line, Map<String, String> environment) {
    return of(List.of(line.split(" ")), "", environment);
  }
}
