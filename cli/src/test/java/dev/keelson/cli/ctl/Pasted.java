package dev.keelson.cli.ctl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.print.RawText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Runs lines as an operator pastes them into {@code sh}. The shell splits the words and redirects,
 * and each {@code keelson} command runs in this JVM.
 *
 * @param flags the connection flags that the operator types
 */
public record Pasted(Path directory, Map<String, String> environment, String flags) {
  /** Hands a call to this JVM through files, and waits for its exit code. */
  private static final String PRELUDE =
      """
      exec 3>&1 4<&0 </dev/null >&2
      keelson() {
        cat >.in; env >.env; printf '%s\\0' "$@" >.words
        echo >&3; read -r code <&4
        cat .out; cat .err >&2; return "$code"
      }
      """;

  /**
   * Types the environment's endpoints and certificates as flags. The default endpoint then leads
   * nowhere, so an offered command fails if it loses them.
   */
  public static Pasted typing(Path directory, Map<String, String> environment) {
    var rest = new HashMap<>(environment);
    if (rest.containsKey("KEELSON_ENDPOINTS")) {
      rest.put("ETCDCTL_ENDPOINTS", rest.remove("KEELSON_ENDPOINTS"));
    }
    var flags = new StringBuilder();
    for (Flag flag : GlobalFlags.COMMON) {
      if (flag.kind() != Flag.Kind.DURATION && rest.containsKey(flag.variable())) {
        flags.append(" --%s='%s'".formatted(flag.name(), rest.remove(flag.variable())));
      }
    }
    rest.put("ETCDCTL_ENDPOINTS", "unix://" + directory.resolve("no-socket"));
    return new Pasted(directory, rest, flags.toString());
  }

  /** Supplies the password for which a command with {@code --user=NAME} would prompt. */
  public Pasted withPassword(String password) {
    var more = new HashMap<>(environment);
    more.put("ETCDCTL_PASSWORD", password);
    return new Pasted(directory, more, flags);
  }

  /** The last command of this name that the text offers: in backticks, or at the end of a line. */
  public static String offered(String text, String name) {
    var found =
        Pattern.compile("(?m)(?:`|: |, run |^ +)(keelson " + name + "\\b[^`\n]*)")
            .matcher(text)
            .results()
            .toList();
    assertThat(found).as("keelson %s in: %s", name, text).isNotEmpty();
    return found.getLast().group(1);
  }

  /** Runs a command with the connection flags, and returns what it printed. */
  public String type(String command) {
    return run("keelson " + command + flags).said();
  }

  /** Runs the offered command of this name, which must succeed, and returns what it printed. */
  public String follow(String text, String name) {
    return succeed(offered(text, name));
  }

  public String succeed(String line) {
    Run run = run(line);
    assertThat(run.exitCode()).as("%s: %s", line, run.said()).isZero();
    return run.said();
  }

  public Run run(String line) {
    Path said = directory.resolve(".said");
    var builder = new ProcessBuilder("sh", "-c", PRELUDE + line);
    builder.directory(directory.toFile()).redirectError(said.toFile());
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().putAll(environment);
    try {
      Process shell = builder.start();
      try (var calls = shell.inputReader();
          var exitCodes = shell.outputWriter()) {
        while (calls.readLine() != null) {
          exitCodes.write(call() + "\n");
          exitCodes.flush();
        }
      }
      return new Run(
          shell.onExit().join().exitValue(), new String(Files.readAllBytes(said), UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private int call() throws IOException {
    var variables = new HashMap<String, String>();
    for (String entry : Files.readAllLines(directory.resolve(".env"), ISO_8859_1)) {
      variables.put(entry.replaceFirst("=.*", ""), entry.replaceFirst(".*?=", ""));
    }
    var all = List.of(RawText.of(Files.readAllBytes(directory.resolve(".words"))).split("\0", -1));
    var words = all.subList(0, all.size() - 1).stream().map(this::resolved).toList();
    var err = new ByteArrayOutputStream();
    try (var in = Files.newInputStream(directory.resolve(".in"));
        var out = Files.newOutputStream(directory.resolve(".out"))) {
      var terminal = new Terminal(in, out, new PrintStream(err, true, UTF_8));
      int exitCode = Ctl.run(Run.call(Program.KEELSON, words, variables), terminal);
      Files.write(directory.resolve(".err"), err.toByteArray());
      return exitCode;
    }
  }

  /** This JVM has another working directory than the shell. */
  private String resolved(String word) {
    return word.matches("[\\w-]+\\.json") ? directory.resolve(word).toString() : word;
  }
}
