package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.keelson.cli.KeelsonCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Every {@code keelson} command in a message must parse. If the message offers it, {@code
 * offered-commands.txt} must name the test that runs it, or the reason why none does.
 */
class OfferedCommandsTest {
  private static final Path ROOT = Path.of(System.getProperty("keelson.root"));
  private static final Path LIST =
      ROOT.resolve("cli/src/test/resources/dev/keelson/cli/ctl/offered-commands.txt");

  /** Comments and characters are matched so that a quote inside them does not start a string. */
  private static final Pattern JAVA_TOKEN =
      Pattern.compile(
          "(?s)//[^\n]*|/\\*.*?\\*/|'(?:\\\\.|[^'\\\\])++'|\"\"\".*?\"\"\""
              + "|((?:\"(?:\\\\.|[^\"\\\\])*+\"(?:\\s*\\+\\s*(?=\"[^\"]))?)++)");

  /** The words of a name, then flags, placeholders and paths. */
  private static final Pattern COMMAND =
      Pattern.compile("(?<![\\w./-])keelson ([a-z-]+(?: [a-z][a-z-]*)?)((?: [-A-Z%/][^ `\"]*)*)");

  private static final Pattern FLAG = Pattern.compile("(?<=[ \"])--[a-z-]+(=[\\w/]*)?");
  private static final Pattern IN_CONSOLE =
      Pattern.compile("(?:\\{Command} name=\"|\\bcommand\\(')([a-z -]+)");

  /** Programs with their own parsers, whose messages name them, and a line of a file format. */
  private static final Pattern OTHER =
      Pattern.compile("(server|etcd|pod|up|certificates|help|cluster)( .*)?");

  private static final List<CtlCommand> COMMANDS =
      new Commands(Program.KEELSON, new KeelsonCommands()).all();

  private static final List<Found> FOUND = new ArrayList<>();

  /**
   * A command in a source file.
   *
   * @param isBuilt whether code adds the operands
   */
  private record Found(Path file, String words, String rest, boolean isBuilt) {
    Optional<CtlCommand> command() {
      return COMMANDS.stream().filter(one -> (words + " ").startsWith(one.name() + " ")).findAny();
    }

    /** A command without the operands that it needs is only being named. */
    boolean isOffered(CtlCommand command) {
      return isBuilt || !rest.isEmpty() || !command.synopsis().matches("[A-Za-z].*");
    }
  }

  @BeforeAll
  static void readSources() throws IOException {
    for (Path file : files("main", "cli", "server", "client", "common/console")) {
      String source = Files.readString(file);
      if (file.toString().endsWith(".js")) {
        IN_CONSOLE
            .matcher(source)
            .results()
            .forEach(one -> FOUND.add(new Found(file, one.group(1), "", true)));
      } else if (source.contains("keelson ") || source.contains("keelson\"")) {
        readJava(file, source);
      }
    }
    FOUND.removeIf(found -> OTHER.matcher(found.words()).matches());
  }

  private static List<Path> files(String kind, String... modules) throws IOException {
    var files = new ArrayList<Path>();
    for (String module : modules) {
      try (Stream<Path> all = Files.walk(ROOT.resolve(module).resolve("src").resolve(kind))) {
        all.filter(file -> file.toString().matches(".*\\.(java|js)")).forEach(files::add);
      }
    }
    return files;
  }

  private static void readJava(Path file, String source) {
    for (var token : JAVA_TOKEN.matcher(source).results().toList()) {
      String text = token.group(1) == null ? "" : token.group(1).replaceAll("\"\\s*\\+\\s*\"", "");
      for (var found : COMMAND.matcher(text).results().toList()) {
        boolean isBuilt = text.matches("\"keelson [\\w =-]+\"");
        String more =
            isBuilt ? source.substring(token.end(), source.indexOf(';', token.end())) : "";
        FOUND.add(new Found(file, found.group(1), found.group(2) + more, isBuilt));
      }
    }
  }

  @Test
  void everyCommandAndFlagExists() {
    for (Found found : FOUND) {
      assertThat(found.command()).as("%s", found).isPresent();
      var known = new ArrayList<>(found.command().orElseThrow().flags());
      known.addAll(GlobalFlags.ALL);
      var flags = FLAG.matcher(found.rest()).results().map(one -> one.group()).toList();
      // The last word is the value of a flag that is followed by a placeholder.
      var words = flags.stream().flatMap(flag -> Stream.of(flag, "0")).toList();
      assertThatCode(() -> Arguments.parse(words, known))
          .as("%s", found)
          .doesNotThrowAnyException();
    }
  }

  @Test
  void everyOfferedCommandIsListed() throws IOException {
    var offered = new TreeSet<String>();
    for (Found found : FOUND) {
      String source = found.file().getFileName().toString().replace(".java", "");
      found
          .command()
          .filter(found::isOffered)
          .ifPresent(one -> offered.add(source + ": " + one.name()));
    }

    assertThat(listed().keySet()).containsExactlyInAnyOrderElementsOf(offered);
  }

  @Test
  void everyListedTestRunsItsCommand() throws IOException {
    var tests = files("test", "cli", "common/console");
    for (var row : listed().entrySet()) {
      if (row.getValue().matches("(parsed|named): .+")) {
        continue;
      }
      // A browser test finds its command by a label, which follows the file's name.
      String[] test = row.getValue().split(" ", 2);
      String name = row.getKey().split(": ", 2)[1];
      Path file =
          tests.stream()
              .filter(one -> one.endsWith(test[0]) || one.endsWith(test[0] + ".java"))
              .findAny()
              .orElseThrow(() -> new AssertionError("no such test: " + row));
      String call =
          test.length > 1 ? "run\\([^;]*" + test[1] : "(follow|offered|command)\\([^;]*\"" + name;
      assertThat(Pattern.compile(call).matcher(Files.readString(file)).find())
          .as("%s runs the command of %s", test[0], row.getKey())
          .isTrue();
    }
  }

  private static Map<String, String> listed() throws IOException {
    var rows = new TreeMap<String, String>();
    for (String line : Files.readAllLines(LIST)) {
      if (!line.isEmpty() && !line.startsWith("#")) {
        String[] parts = line.split(" = ", 2);
        rows.put(parts[0], parts[1]);
      }
    }
    return rows;
  }
}
