package dev.keelson.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Files that Maven does not process repeat the version in {@code .mvn/maven.config}. {@code
 * -Dkeelson.rewrite=true} updates them.
 */
class VersionTest {
  private static final Pattern COPY =
      Pattern.compile(
          "("
              + String.join(
                  "|",
                  "keelson-[a-z-]+(?::|</artifactId>\\s*<version>)",
                  "type: application\nversion: ",
                  "appVersion: ",
                  "alias: etcd, version: ",
                  "keelson, tag: ",
                  "oci\\.tar:",
                  "keelson[-_:]")
              + ")\\d+\\.\\d+\\.\\d+(?:-SNAPSHOT)?");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "deploy/helm",
        "docs/operate",
        "docs/start",
        "examples/outside",
        "tools/system-tests/frameworks",
        "tools/system-tests/helm",
        "tools/system-tests/released"
      })
  void copiesMatchTheBuild(String directory) throws IOException {
    String version =
        Files.readString(Repository.ROOT.resolve(".mvn/maven.config"))
            .replaceFirst("(?s).*-Drevision=(\\S+).*", "$1");
    long copies = 0;
    for (Path file : textFiles(directory)) {
      String text = Files.readString(file);
      String expected = COPY.matcher(text).replaceAll("$1" + version);
      if (Boolean.getBoolean("keelson.rewrite")) {
        Files.writeString(file, expected);
      }
      assertThat(file).hasContent(expected);
      copies += COPY.matcher(text).results().count();
    }
    assertThat(copies).isPositive();
  }

  private static List<Path> textFiles(String directory) throws IOException {
    try (var files = Files.walk(Repository.ROOT.resolve(directory))) {
      return files
          .filter(file -> file.toString().matches(".*(pom\\.xml|\\.(md|yaml|gradle))"))
          .toList();
    }
  }
}
