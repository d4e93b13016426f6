package dev.keelson.server.cluster.version;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the build's script in a source tree of the test. */
class BuildVersionTest {
  private static final Path RULES = Path.of(System.getProperty("keelson.root"), "tools", "build");
  private static final String COMMITTED = "2026-01-02T03:04:05Z";

  @TempDir private Path tree;
  private Path source;

  @BeforeEach
  void copyTheRules() throws IOException {
    Path rules = Files.createDirectories(tree.resolve("tools/build"));
    Files.copy(RULES.resolve("write-version"), rules.resolve("write-version"));
    // As in a clone: in an archive, where this test may also run, git has replaced the text.
    Files.writeString(rules.resolve("commit"), "$Format:%H %ct$\n");
    Files.copy(RULES.resolve("../../.gitattributes"), tree.resolve(".gitattributes"));
    source = Files.writeString(tree.resolve("source"), "one");
  }

  @Test
  @Tag("full")
  void aBuildNamesItsCommitAndWhetherItsSourcesDiffer() throws Exception {
    commit();
    String head = run(tree, "git", "rev-parse", "HEAD").substring(0, 12);

    assertThat(version(tree)).isEqualTo(new BuildVersion("1.2", head, COMMITTED));

    Files.writeString(source, "two");
    assertThat(version(tree)).isEqualTo(new BuildVersion("1.2", head + "-changed", COMMITTED));
  }

  @Test
  @Tag("full")
  void anArchiveOfTheSourcesKnowsItsCommitWithoutGit() throws Exception {
    commit();
    String head = run(tree, "git", "rev-parse", "HEAD").substring(0, 12);
    Path unpacked = Files.createDirectory(tree.resolve("unpacked"));
    run(tree, "git", "archive", "--output=unpacked/sources.tar", "HEAD");
    run(unpacked, "tar", "-xf", "sources.tar");

    assertThat(version(unpacked)).isEqualTo(new BuildVersion("1.2", head, COMMITTED));
  }

  @Test
  void sourcesWithoutHistoryAreOfAnUnknownCommit() throws Exception {
    assertThat(version(tree)).isEqualTo(new BuildVersion("1.2", "unknown", "unknown"));
  }

  private void commit() throws Exception {
    run(tree, "git", "init", "-q");
    run(tree, "git", "add", ".");
    run(tree, "git", "commit", "-q", "-m", "Start");
  }

  private static BuildVersion version(Path sources) throws Exception {
    run(sources, "tools/build/write-version", "1.2", "target/build.properties");
    var properties = new Properties();
    try (var in = Files.newInputStream(sources.resolve("target/build.properties"))) {
      properties.load(in);
    }
    return BuildVersion.of(properties);
  }

  private static String run(Path directory, String... command) throws Exception {
    var line = new ArrayList<>(List.of(command));
    if (line.getFirst().startsWith("tools/build/")) {
      line.set(0, directory.resolve(line.getFirst()).toString());
    }
    var builder = new ProcessBuilder(line).directory(directory.toFile()).redirectErrorStream(true);
    var environment = builder.environment();
    environment.keySet().removeIf(name -> name.startsWith("GIT_"));
    for (String who : List.of("AUTHOR", "COMMITTER")) {
      environment.put("GIT_" + who + "_NAME", "test");
      environment.put("GIT_" + who + "_EMAIL", "test@localhost");
      environment.put("GIT_" + who + "_DATE", COMMITTED);
    }
    environment.put("GIT_CONFIG_GLOBAL", "/dev/null");
    var process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as("%s: %s", line, output).isZero();
    return output;
  }
}
