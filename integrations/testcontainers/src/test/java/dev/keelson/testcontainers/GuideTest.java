package dev.keelson.testcontainers;

import dev.keelson.client.KeelsonClient;
import java.io.IOException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The code of docs/start/embedded-and-tests.md that needs Docker. */
@EnabledIfSystemProperty(named = "keelson.compose", matches = "true")
@Timeout(600)
@Tag("extended")
class GuideTest {
  @BeforeAll
  static void buildTheImage() throws IOException, InterruptedException {
    Image.build();
  }

  @Test
  void containers() {
    // guide: containers
    try (var cluster = new KeelsonContainerCluster(3)) {
      cluster.start();
      try (var client = KeelsonClient.builder().endpoints(cluster.endpoints()).build()) {
        client.kv().put("greeting", "hello");
      }
    }
    // end
  }
}
