package dev.keelson.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The shell blocks of a Markdown page. An {@code sh} block has only commands. A {@code console}
 * block has commands after {@code "$ "}, each followed by lines that it prints.
 */
final class Page {
  static final Path ROOT = Path.of(System.getProperty("keelson.root"));

  private static final Pattern FENCE = Pattern.compile("(?ms)^ *```(\\w*)\\n(.*?)^ *```$");
  private static final Pattern HERE_DOCUMENT = Pattern.compile("<<(\\w+)$");
  private static final Set<String> NOT_SHELL =
      Set.of("go", "java", "python", "yaml", "mermaid", "text");

  /** A command, which can span several lines, and the output that the page shows for it. */
  record Command(String text, List<String> output) {}

  private final String name;
  private final List<List<Command>> blocks = new ArrayList<>();
  private final Set<Command> skipped = new HashSet<>();

  Page(String name, String markdown) {
    this.name = name;
    for (var fence : FENCE.matcher(markdown).results().toList()) {
      String language = fence.group(1);
      if (!NOT_SHELL.contains(language)) {
        assertThat(language).as("language of a block in %s", name).isIn("sh", "console");
        String body = fence.group(2).stripTrailing().stripIndent();
        blocks.add(commands(body, language.equals("console")));
      }
    }
  }

  static Page read(String path) throws IOException {
    return new Page(path, Files.readString(ROOT.resolve(path)));
  }

  private static List<Command> commands(String body, boolean hasPrompts) {
    var commands = new ArrayList<Command>();
    var lines = body.lines().iterator();
    while (lines.hasNext()) {
      String line = lines.next();
      if (hasPrompts && !line.startsWith("$ ")) {
        commands.getLast().output().add(line);
      } else if (!line.isBlank()) {
        var text = new StringBuilder(hasPrompts ? line.substring(2) : line);
        var document = HERE_DOCUMENT.matcher(line);
        boolean hasDocument = document.find();
        while (hasDocument ? !line.equals(document.group(1)) : line.endsWith("\\")) {
          line = lines.next();
          text.append('\n').append(line);
        }
        commands.add(new Command(text.toString(), new ArrayList<>()));
      }
    }
    return commands;
  }

  /** Excludes the commands that start with this text. */
  Page skip(String start, String reason) {
    var found = remaining().stream().filter(command -> command.text().startsWith(start)).toList();
    assertThat(found).as("'%s' in %s, skipped because: %s", start, name, reason).isNotEmpty();
    skipped.addAll(found);
    return this;
  }

  /** Removes and returns the first block whose first command starts with this text. */
  List<Command> take(String start) {
    for (int i = 0; i < blocks.size(); i++) {
      if (blocks.get(i).getFirst().text().startsWith(start)) {
        return blocks.remove(i).stream().filter(command -> !skipped.contains(command)).toList();
      }
    }
    throw new AssertionError(name + " has no block that starts with '" + start + "'");
  }

  /** Fails if the page has a command that was neither taken nor skipped. */
  void assertCovered() {
    assertThat(remaining())
        .as("commands in %s that the test neither runs nor skips with a reason", name)
        .isEmpty();
  }

  private List<Command> remaining() {
    return blocks.stream().flatMap(List::stream).filter(each -> !skipped.contains(each)).toList();
  }
}
