package dev.keelson.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.client.InvalidRequestException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Needs Docker, and a base image: {@code deploy/compose.sh install daemon base} makes them. */
@EnabledIfSystemProperty(named = "keelson.compose", matches = "true")
@Timeout(600)
@Tag("extended")
class KeelsonContainerTest {
  @BeforeAll
  static void buildTheImage() throws IOException, InterruptedException {
    Image.build();
  }

  @Test
  void oneMemberServesWithTheFlagsItWasGiven() {
    try (var store = new KeelsonContainer().withFlag("max-txn-ops", "1")) {
      store.start();
      try (var client = client(store.endpoint())) {
        client.kv().put("k", "v");

        assertThat(client.kv().get("k").orElseThrow().text()).isEqualTo("v");
        var tooLarge = Txn.of(Put.of("a", "1"), Put.of("b", "2"));
        assertThatThrownBy(() -> client.kv().run(tooLarge))
            .isInstanceOf(InvalidRequestException.class);
      }
    }
  }

  @Test
  void threeMembersAreOneClusterAndGoOnWithoutOne() {
    try (var cluster = new KeelsonContainerCluster(3)) {
      cluster.start();
      var endpoints = cluster.endpoints();
      try (var first = client(endpoints.get(0));
          var second = client(endpoints.get(1))) {
        first.kv().put("k", "v");
        assertThat(second.kv().get("k").orElseThrow().text()).isEqualTo("v");
        assertThat(first.cluster().members()).hasSize(3);

        cluster.members().get(2).stop();

        assertThat(second.kv().get("k").orElseThrow().text()).isEqualTo("v");
      }
    }
  }

  private static KeelsonClient client(String endpoint) {
    return KeelsonClient.builder().endpoints(endpoint).callTimeout(Duration.ofMinutes(1)).build();
  }
}
