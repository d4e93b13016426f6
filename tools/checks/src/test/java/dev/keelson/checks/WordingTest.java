package dev.keelson.checks;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Text that users read avoids the expressions in the word list of docs/CONTRIBUTING.md. Words that
 * also have a correct use, such as "answer" or "bound", are left to review.
 */
class WordingTest {
  private static final Pattern DISCOURAGED =
      Pattern.compile(
          "(?i)(?<![\\w-])(?:mend(?:s|ed|ing)?|anew|for good(?! (?:reason|performance|results))"
              + "|under way|by (?:itself|themselves)|(?:go|goes|went) on(?=[.,;:]| with\\b)"
              + "|(?:another|different) histor(?:y|ies)"
              + "|patience|two fifths|a twentieth)(?![\\w-])");

  /** Comments and characters are matched so that a quote inside them does not start a string. */
  private static final Pattern JAVA_TOKEN =
      Pattern.compile(
          "(?s)//[^\n]*|/\\*.*?\\*/|'(?:\\\\.|[^'\\\\])++'"
              + "|(\"\"\".*?\"\"\"|(?:\"(?:\\\\.|[^\"\\\\])*+\"(?:\\s*\\+\\s*(?=\"[^\"]))?)++)");

  private static final List<String> SHIPPED_MODULES =
      List.of(
          "raft",
          "storage",
          "lease",
          "server",
          "client",
          "cli",
          "common",
          "integrations",
          "tools/bench",
          "tools/conformance");

  @Test
  void pagesUseStandardTerms() throws IOException {
    assertThat(
            findings(
                List.of("README.md", "CHANGELOG.md", "SECURITY.md", "docs"),
                ".*\\.md",
                WordingTest::withoutInlineCode))
        .isEmpty();
  }

  @Test
  void stringLiteralsOfShippedModulesUseStandardTerms() throws IOException {
    assertThat(findings(SHIPPED_MODULES, ".*/src/main/.*\\.java", WordingTest::stringLiterals))
        .isEmpty();
  }

  @Test
  void launchersAlertsAndDashboardsUseStandardTerms() throws IOException {
    List<String> paths =
        List.of("keelson", "dev", "cli/src/main/dist", "deploy/prometheus", "deploy/grafana");

    assertThat(findings(paths, ".*", text -> text.replaceAll("(?m)^\\s*#.*", ""))).isEmpty();
  }

  @Test
  void findsExpressionsInJoinedLiteralsAndTextBlocksButNotInComments() {
    String source =
        String.join(
            "\n",
            "// \"anew\"",
            "char quote = '\"'; /* mend */",
            "String joined = \"lost for \"",
            "    + \"good; recommended\";",
            "String block = \"\"\"",
            "    is under",
            "    way\"\"\";");

    assertThat(expressions(stringLiterals(source))).containsExactly("for good", "under way");
  }

  private static List<String> findings(
      List<String> paths, String fileNames, UnaryOperator<String> visibleText) throws IOException {
    var files = new ArrayList<Path>();
    for (String path : paths) {
      try (Stream<Path> all = Files.walk(Repository.ROOT.resolve(path))) {
        all.filter(Files::isRegularFile)
            .map(Repository.ROOT::relativize)
            .filter(file -> file.toString().matches(fileNames))
            .forEach(files::add);
      }
    }
    assertThat(files).isNotEmpty();
    var findings = new ArrayList<String>();
    for (Path file : files) {
      expressions(visibleText.apply(Files.readString(Repository.ROOT.resolve(file))))
          .forEach(expression -> findings.add(file + ": " + expression));
    }
    return findings;
  }

  private static Stream<String> expressions(String text) {
    return DISCOURAGED.matcher(text.replaceAll("\\s+", " ")).results().map(MatchResult::group);
  }

  private static String withoutInlineCode(String page) {
    return page.replaceAll("`[^`\n]+`", "`");
  }

  private static String stringLiterals(String source) {
    return JAVA_TOKEN
        .matcher(source)
        .results()
        .filter(token -> token.group(1) != null)
        .map(token -> token.group(1).replaceAll("\"\\s*\\+\\s*\"", ""))
        .collect(joining(" "));
  }
}
