package dev.keelson.checks;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * docs/internals/rules.md defines every rule that comments, tags and pages cite, and names its
 * tests.
 */
class RulesTest {
  private static final Path ROOT = Repository.ROOT;
  private static final Path DOCS = ROOT.resolve("docs");
  private static final Path PAGE = DOCS.resolve(Path.of("internals", "rules.md"));

  /** Number, rule, tests. */
  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| (?!number |-)(\\S+) \\| (.+?) \\|(.*)\\|$");

  private static final Pattern TAG = Pattern.compile("@Tag\\(\"([^\"]+)\"\\)");

  /** A comment, or the rule that a chaos checker reports as violated. */
  private static final Pattern JAVA_PROSE =
      Pattern.compile("(?s)//[^\n]*|/\\*.*?\\*/|violation\\(\\s*\"[^\"]+\"");

  /** Tags that are not rules: conformance cases, test tiers and safety tests. */
  private static final Pattern NO_RULE = Pattern.compile("case-\\d+|full|extended|safety");

  @Test
  void everyRuleThatIsCitedIsDefined() throws IOException {
    SortedSet<String> defined = new TreeSet<>();
    ROW.matcher(Files.readString(PAGE)).results().forEach(row -> defined.add(row.group(1)));
    Pattern citation = citation(defined);
    SortedMap<String, SortedSet<String>> cited = tests();
    cited.keySet().removeIf(tag -> NO_RULE.matcher(tag).matches());
    for (Path file : files()) {
      prose(file)
          .flatMap(text -> citation.matcher(text).results())
          .forEach(number -> note(cited, number.group(), file));
    }

    assertThat(cited).hasSizeGreaterThan(300);
    cited.keySet().removeAll(defined);
    assertThat(cited).as("cited, but not defined in docs/internals/rules.md").isEmpty();
  }

  /** With {@code -Dkeelson.rewrite=true} it writes the names instead. */
  @Test
  void eachRuleNamesTheTestsThatCarryItsTag() throws IOException {
    SortedMap<String, SortedSet<String>> tests = tests();
    String page = Files.readString(PAGE);
    String current =
        ROW.matcher(page).replaceAll(row -> Matcher.quoteReplacement(withTests(row, tests)));
    if (Boolean.getBoolean("keelson.rewrite")) {
      Files.writeString(PAGE, current);
      return;
    }

    assertThat(current.lines().filter(row -> !page.contains(row + "\n")))
        .as("rows that -Dkeelson.rewrite=true would regenerate")
        .isEmpty();
  }

  private static String withTests(MatchResult row, SortedMap<String, SortedSet<String>> tests) {
    String names =
        tests.getOrDefault(row.group(1), new TreeSet<>()).stream()
            .map(name -> "`" + name + "`")
            .collect(joining(", "));
    return "| %s | %s | %s |".formatted(row.group(1), row.group(2), names);
  }

  /** Matches only families with a defined number, since a word such as UTF8 has the same form. */
  private static Pattern citation(Set<String> defined) {
    return Pattern.compile(
        "(?<![\\w.#-])(?:(?:%s)\\d+|(?:%s)-[a-z][a-z-]*)(?![\\w-])"
            .formatted(families(defined, "([A-Z]+)\\d+"), families(defined, "([A-Z]+)-[a-z-]+")));
  }

  private static String families(Set<String> defined, String form) {
    Pattern number = Pattern.compile(form);
    return defined.stream()
        .map(number::matcher)
        .filter(Matcher::matches)
        .map(found -> found.group(1))
        .distinct()
        .collect(joining("|"));
  }

  /** The test classes that carry each tag. */
  private static SortedMap<String, SortedSet<String>> tests() throws IOException {
    var tests = new TreeMap<String, SortedSet<String>>();
    for (Path file : files()) {
      TAG.matcher(Files.readString(file)).results().forEach(tag -> note(tests, tag.group(1), file));
    }
    return tests;
  }

  private static void note(SortedMap<String, SortedSet<String>> places, String number, Path file) {
    String name = file.getFileName().toString().replace(".java", "");
    places.computeIfAbsent(number, _ -> new TreeSet<>()).add(name);
  }

  /** The text in a file that is written for readers. */
  private static Stream<String> prose(Path file) throws IOException {
    String text = Files.readString(file);
    return file.toString().endsWith(".md")
        ? Stream.of(text)
        : JAVA_PROSE.matcher(text).results().map(MatchResult::group);
  }

  /** The sources of all modules, and all pages except the one that defines the rules. */
  private static List<Path> files() throws IOException {
    var places = new ArrayList<Path>(List.of(DOCS));
    places.addAll(Repository.inModules("src"));
    var files = new ArrayList<Path>();
    for (Path place : places) {
      try (Stream<Path> all = Files.walk(place)) {
        all.filter(file -> file.toString().matches(".*\\.(java|proto|md)"))
            .filter(file -> !file.equals(PAGE))
            .forEach(files::add);
      }
    }
    return files;
  }
}
