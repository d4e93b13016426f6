package dev.keelson.testkit.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.IndefiniteException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.faults.ClientLink;
import dev.keelson.testkit.KeelsonCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@KeelsonCluster
class UnknownOutcomeTest {
  // guide: link
  @Test
  void writeIsAppliedWithoutAResponse(ClientLink link, KeelsonClient observer) {
    try (var client = KeelsonClient.builder().endpoints(link.endpoints()).build()) {
      client.kv().get("k"); // connects
      link.dropResponses();
      var write = client.kv().async().put("k", "v");
      await().atMost(Duration.ofMinutes(1)).until(() -> observer.kv().get("k").isPresent());

      link.heal();

      assertThatThrownBy(write::join).hasCauseInstanceOf(IndefiniteException.class);
      assertThat(client.kv().get("k")).isPresent();
    }
  }
  // end
}
