package dev.keelson.server.observability;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RunbooksTest {
  private static final String ALERTS = "deploy/prometheus/alerts.yml";
  private static final String RUNBOOKS = "docs/operate/runbooks.md";

  @Test
  void alertsAndEntriesMatchOneToOne() throws IOException {
    var alerts = sections(ALERTS, "- alert: ").stream().map(RunbooksTest::title).toList();

    assertThat(alerts).isNotEmpty().doesNotHaveDuplicates();
    assertThat(sections(RUNBOOKS, "\n## ").stream().map(RunbooksTest::title))
        .containsExactlyInAnyOrderElementsOf(alerts);
  }

  @Test
  void everyAlertPointsToItsEntry() throws IOException {
    for (String alert : sections(ALERTS, "- alert: ")) {
      String anchor = title(alert).toLowerCase(Locale.ROOT);
      assertThat(alert)
          .contains("summary: ", "description: ", "runbook: " + RUNBOOKS + "#" + anchor + "\n");
    }
  }

  @Test
  void everyAlertHasASeverity() throws IOException {
    assertThat(sections(ALERTS, "- alert: "))
        .allSatisfy(
            alert ->
                assertThat(alert).containsPattern("labels:\n +severity: (warning|critical)\n"));
  }

  @Test
  @Tag("full")
  void alertsFireInPrometheus() throws IOException, InterruptedException {
    var promtool = Path.of("/usr/bin/promtool");
    assumeTrue(Files.isExecutable(promtool), "promtool is not installed");
    var cases =
        Path.of(System.getProperty("keelson.root"), "server/src/test/resources/alert-cases.yml");
    var process =
        new ProcessBuilder(promtool.toString(), "test", "rules", cases.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);

    assertThat(process.waitFor()).as(output).isZero();
  }

  @Test
  void everyEntryHasAllParts() throws IOException {
    assertThat(sections(RUNBOOKS, "\n## "))
        .allSatisfy(
            entry ->
                assertThat(entry)
                    .containsSubsequence(
                        "**Meaning:**", "**Impact:**", "**Diagnosis:**", "**Fix:**", "\n1. "));
  }

  /** Matches by prefix, because runbooks grep for prefixes. keelson_cluster is a label. */
  @Test
  void metricsInAlertsAndEntriesExist() throws IOException {
    String reference = read("docs/reference/metrics.md").split("does not export", -1)[0];
    var names =
        Pattern.compile("\\b(?!keelson_cluster\\b)(etcd|keelson|process|jvm)_\\w+")
            .matcher(read(ALERTS) + read(RUNBOOKS))
            .results()
            .map(found -> found.group().replaceFirst("_bucket$", ""));

    assertThat(names.filter(name -> !reference.contains("| `" + name))).isEmpty();
  }

  private static List<String> sections(String file, String separator) throws IOException {
    var parts = List.of(read(file).split(separator, -1));
    return parts.subList(1, parts.size());
  }

  private static String title(String section) {
    return section.lines().findFirst().orElseThrow();
  }

  private static String read(String file) throws IOException {
    return Files.readString(Path.of(System.getProperty("keelson.root"), file));
  }
}
