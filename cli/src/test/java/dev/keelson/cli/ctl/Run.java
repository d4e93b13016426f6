package dev.keelson.cli.ctl;

import dev.keelson.cli.KeelsonCommands;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * One run of a command in this JVM.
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
