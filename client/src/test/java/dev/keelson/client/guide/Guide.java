package dev.keelson.client.guide;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A page of documentation whose Java code is copied from compiled classes, from between {@code //
 * guide: name} and {@code // end}. It may also show files of the repository, whole or in part.
 */
public record Guide(Path page, List<Path> examples) {
  private static final Pattern SNIPPET =
      Pattern.compile("(?s)<!-- snippet: (\\w+) -->\n```java\n(.*?)```\n");

  /** The path from the repository's root, the language, and the text. */
  private static final Pattern FILE =
      Pattern.compile("(?s)<!-- file: (\\S+) -->\n```(\\w+)\n(.*?)```\n");

  private static final Pattern PART =
      Pattern.compile("(?s)<!-- part: (\\S+) -->\n```\\w+\n(.*?)```\n");

  /** Compares the page; with {@code -Dkeelson.rewrite=true}, first copies the examples into it. */
  public void check() throws IOException {
    var compiled = new LinkedHashMap<String, String>();
    for (Path file : examples) {
      compiled.putAll(parts(file));
    }
    String text = Files.readString(page);
    if (Boolean.getBoolean("keelson.rewrite")) {
      text = SNIPPET.matcher(text).replaceAll(found -> quoted(found, compiled));
      text = FILE.matcher(text).replaceAll(found -> Matcher.quoteReplacement(shown(found)));
      Files.writeString(page, text);
    }
    var snippets = new LinkedHashMap<String, String>();
    SNIPPET.matcher(text).results().forEach(found -> snippets.put(found.group(1), found.group(2)));

    assertThat(snippets).isEqualTo(compiled);
    List<MatchResult> files = FILE.matcher(text).results().toList();
    assertThat(files).allSatisfy(file -> assertThat(file.group()).isEqualTo(shown(file)));
    assertThat(PART.matcher(text).results())
        .allSatisfy(part -> assertThat(read(part.group(1))).contains(part.group(2)));
    long javaFiles = files.stream().filter(file -> file.group(2).equals("java")).count();
    assertThat(text.split("```java", -1)).hasSize(snippets.size() + (int) javaFiles + 1);
  }

  private static String shown(MatchResult file) {
    return "<!-- file: %s -->\n```%s\n%s```\n"
        .formatted(file.group(1), file.group(2), read(file.group(1)));
  }

  /** Reads a file by its path from the repository's root. */
  private static String read(String path) {
    try {
      return Files.readString(Path.of(System.getProperty("keelson.root")).resolve(path));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String quoted(MatchResult found, Map<String, String> examples) {
    String name = found.group(1);
    return "<!-- snippet: "
        + name
        + " -->\n```java\n"
        + examples.getOrDefault(name, "").replace("\\", "\\\\").replace("$", "\\$")
        + "```\n";
  }

  /** The parts between the marks, without the indentation of their first line. */
  private static Map<String, String> parts(Path file) throws IOException {
    var parts = new LinkedHashMap<String, String>();
    var part = new ArrayList<String>();
    String name = "";
    for (String line : Files.readAllLines(file)) {
      String text = line.strip();
      if (text.startsWith("// guide: ")) {
        name = text.substring("// guide: ".length());
        part.clear();
      } else if (text.equals("// end") && !name.isEmpty()) {
        parts.put(name, outdented(part));
        name = "";
      } else {
        part.add(line);
      }
    }
    return parts;
  }

  private static String outdented(List<String> lines) {
    int indent = lines.get(0).length() - lines.get(0).stripLeading().length();
    var text = new StringBuilder();
    for (String line : lines) {
      text.append(line.isBlank() ? "" : line.substring(indent)).append('\n');
    }
    return text.toString().stripTrailing() + "\n";
  }
}
