package dev.keelson.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Links in the README and in docs/ have targets, and the tests that pages name exist. */
class PagesTest {
  private static final Path ROOT = Repository.ROOT;
  private static final Pattern CODE = Pattern.compile("(?s)```.*?```");
  private static final Pattern LINK = Pattern.compile("]\\((?!\\w+:)([^)#\\s]*)#?([^)\\s]*)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
  private static final Pattern TEST = Pattern.compile("`([A-Z]\\w+Test)\\b");

  @Test
  void everyLinkLeadsToAPageAndItsHeading() throws IOException {
    var broken = new ArrayList<String>();
    for (Path page : pages()) {
      LINK.matcher(text(page))
          .results()
          .filter(link -> !leadsSomewhere(page, link.group(1), link.group(2)))
          .forEach(link -> broken.add(page + ": " + link.group()));
    }

    assertThat(broken).isEmpty();
  }

  @Test
  void everyTestThatAPageNamesExists() throws IOException {
    Set<String> named = new TreeSet<>();
    for (Path page : pages()) {
      TEST.matcher(text(page)).results().forEach(test -> named.add(test.group(1)));
    }
    assertThat(named).hasSizeGreaterThan(100);
    named.removeAll(tests());

    assertThat(named).isEmpty();
  }

  /** {@code ./dev results} writes this warning, whose cause must be fixed. */
  @Test
  void resultsReportNoLostWrites() {
    assertThat(text(ROOT.resolve("docs/results.md")))
        .doesNotContain("Keelson lost writes or needed an operator");
  }

  private static boolean leadsSomewhere(Path page, String path, String heading) {
    Path target = path.isEmpty() ? page : page.resolveSibling(path);
    return Files.exists(target) && (heading.isEmpty() || headings(target).contains(heading));
  }

  /** Headings as anchors, in GitHub's way. */
  private static List<String> headings(Path page) {
    return HEADING
        .matcher(text(page))
        .results()
        .map(found -> found.group(1).toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\w\\- ]", "").replace(' ', '-'))
        .toList();
  }

  private static String text(Path page) {
    try {
      return CODE.matcher(Files.readString(page)).replaceAll("");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<Path> pages() throws IOException {
    var pages =
        new ArrayList<>(
            List.of(
                ROOT.resolve("README.md"),
                ROOT.resolve("CHANGELOG.md"),
                ROOT.resolve("SECURITY.md")));
    try (Stream<Path> all = Files.walk(ROOT.resolve("docs"))) {
      all.filter(page -> page.toString().endsWith(".md")).forEach(pages::add);
    }
    return pages;
  }

  private static Set<String> tests() throws IOException {
    var tests = new HashSet<String>();
    for (Path module : Repository.inModules("src/test/java")) {
      try (Stream<Path> all = Files.walk(module)) {
        all.forEach(file -> tests.add(file.getFileName().toString().replace(".java", "")));
      }
    }
    return tests;
  }
}
