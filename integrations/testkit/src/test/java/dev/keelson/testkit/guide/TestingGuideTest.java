package dev.keelson.testkit.guide;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.guide.Guide;
import dev.keelson.embedded.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The guide's code is compiled and run; its other samples are tests themselves. */
class TestingGuideTest {
  private static final Path HERE = Path.of("src/test/java/dev/keelson/testkit/guide");
  private static final Path CONTAINERS =
      Path.of(
          System.getProperty("keelson.root"),
          "integrations/testcontainers/src/test/java/dev/keelson/testcontainers/GuideTest.java");

  @Test
  void everySnippetOfTheGuideIsThatOfTheExamples() throws IOException {
    var examples =
        List.of(
            HERE.resolve("TestingGuideTest.java"),
            HERE.resolve("FailoverTest.java"),
            HERE.resolve("UnknownOutcomeTest.java"),
            CONTAINERS);
    new Guide(
            Path.of(System.getProperty("keelson.root"), "docs", "start", "embedded-and-tests.md"),
            examples)
        .check();
  }

  @Test
  @Timeout(600)
  void embedded() {
    // guide: embedded
    try (var cluster = EmbeddedCluster.start(3);
        var client = KeelsonClient.builder().endpoints(cluster.endpoints()).build()) {
      client.kv().put("greeting", "hello");
      cluster.kill(cluster.awaitLeader());
      client.kv().get("greeting"); // the remaining members respond
    }
    // end
  }
}
