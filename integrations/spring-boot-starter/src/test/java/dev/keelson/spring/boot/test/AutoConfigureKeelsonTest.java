package dev.keelson.spring.boot.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.KeelsonClient;
import dev.keelson.embedded.EmbeddedCluster;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.test.annotation.DirtiesContext;

@Tag("full")
@SpringBootTest(
    properties = {
      "spring.config.import=keelson:config/",
      "keelson.endpoints=never used",
      "keelson.ssl.bundle=never used",
      "keelson.call-timeout=60s"
    })
@AutoConfigureKeelson(members = 3)
@DirtiesContext
class AutoConfigureKeelsonTest {
  @Configuration(proxyBeanMethods = false)
  static class Application {}

  @Test
  void applicationUsesOnlyTheTestClusterAndSurvivesItsLeader(
      @Autowired EmbeddedCluster cluster,
      @Autowired KeelsonClient client,
      @Autowired Environment environment) {
    client.kv().put("config/greeting", "hello");
    cluster.kill(cluster.awaitLeader());

    assertThat(cluster.size()).isEqualTo(3);
    assertThat(client.kv().get("config/greeting")).isPresent();
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> "hello".equals(environment.getProperty("greeting")));
  }
}
