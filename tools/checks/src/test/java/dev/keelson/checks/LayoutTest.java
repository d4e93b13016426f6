package dev.keelson.checks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The top level of the repository stays small enough to show the design. */
@Tag("full")
class LayoutTest {
  private static final int MAX_VISIBLE_ENTRIES = 20;

  /** Tools and readers look for these files at the top level of any project. */
  private static final List<String> CONVENTIONAL = List.of("CHANGELOG.md", "SECURITY.md", "mvnw");

  @Test
  void topLevelHasAtMostTwentyVisibleEntries() throws IOException, InterruptedException {
    assumeTrue(Files.exists(Repository.ROOT.resolve(".git")), "needs a Git checkout");

    List<String> visible =
        trackedFiles()
            .map(file -> file.replaceFirst("/.*", ""))
            .filter(entry -> !entry.startsWith(".") && !CONVENTIONAL.contains(entry))
            .distinct()
            .toList();

    assertThat(visible)
        .contains("raft", "storage", "lease", "server", "client", "chaos-tests")
        .contains("pom.xml", "docker-compose.yml", "README.md")
        .hasSizeLessThanOrEqualTo(MAX_VISIBLE_ENTRIES);
  }

  private static Stream<String> trackedFiles() throws IOException, InterruptedException {
    Process git =
        new ProcessBuilder("git", "ls-files", "-z")
            .directory(Repository.ROOT.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(git.getInputStream().readAllBytes(), UTF_8);
    assertThat(git.waitFor()).as("git ls-files: %s", output).isZero();
    return Stream.of(output.split("\0"));
  }
}
