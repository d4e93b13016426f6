package dev.keelson.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.Get;
import dev.keelson.client.IndefiniteException;
import dev.keelson.client.InvalidRequestException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.UnavailableException;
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
  private static final Duration LONG = Duration.ofMinutes(2);
  private static final Get LOCAL = Get.key("k").serializable();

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

  @Test
  void partitionsHoldUntilTheyAreHealed() {
    try (var cluster = new KeelsonContainerCluster(3)) {
      cluster.start();
      put(cluster, 0, "before");
      int isolated = cluster.awaitLeader();
      int other = (isolated + 1) % 3;
      assertThat(read(cluster, isolated)).isEqualTo("before");
      assertThat(cluster.lostMessages()).isZero();

      cluster.isolate(isolated);
      put(cluster, other, "during");
      assertThat(cluster.awaitLeader()).isNotEqualTo(isolated);
      assertIsolated(cluster, isolated);
      long lost = cluster.lostMessages();
      assertThat(lost).isPositive();
      assertThat(cluster.members().get(isolated).getContainerInfo().getHostConfig().getCapAdd())
          .isNullOrEmpty();

      // In this order, Docker gives each member the address of the other.
      boolean isFirst = address(cluster, isolated).compareTo(address(cluster, other)) > 0;
      cluster.kill(isolated);
      cluster.kill(other);
      cluster.restart(isFirst ? isolated : other);
      cluster.restart(isFirst ? other : isolated);
      put(cluster, other, "after the restarts");
      assertIsolated(cluster, isolated);
      assertThat(cluster.lostMessages()).isGreaterThan(lost);

      cluster.heal();
      assertThat(read(cluster, isolated)).isEqualTo("after the restarts");
    }
  }

  @Test
  void cutAffectsOnlyOneLink() {
    try (var cluster = new KeelsonContainerCluster(3)) {
      cluster.start();
      cluster.stop(2);
      put(cluster, 0, "before");
      assertThat(read(cluster, 1)).isEqualTo("before");

      cluster.cut(0, 1);
      assertIsolated(cluster, 1);
      await().atMost(LONG).until(() -> cluster.lostMessages() > 0);

      cluster.restart(2);
      put(cluster, 2, "member 2 reaches both");

      cluster.pause(0);
      cluster.restore();
      assertThat(read(cluster, 0)).isEqualTo("member 2 reaches both");
      assertThat(read(cluster, 1)).isEqualTo("member 2 reaches both");
    }
  }

  @Test
  void memberKeepsItsDataAndLinksThroughFaults() {
    try (var cluster = new KeelsonContainerCluster(1)) {
      cluster.start();
      var container = cluster.members().get(0);
      assertHasMappedEndpoint(cluster);
      try (var client = client(cluster.newClientLink().endpoints().get(0))) {
        client.kv().put("k", "v");

        cluster.pause(0);
        assertThat(cluster.isUp(0)).isTrue();
        assertThat(cluster.leader()).isEmpty();
        assertTimesOut(client, LOCAL);
        cluster.resume(0);
        assertThat(client.kv().get("k")).isPresent();

        cluster.pause(0);
        cluster.kill(0);
        assertThat(cluster.isUp(0)).isFalse();
        assertThat(container.getCurrentContainerInfo().getState().getExitCodeLong()).isEqualTo(137);
        assertTimesOut(client, LOCAL);
        cluster.restart(0);
        assertThat(client.kv().get("k")).isPresent();

        cluster.stop(0);
        assertThat(cluster.isUp(0)).isFalse();
        assertThat(container.getCurrentContainerInfo().getState().getExitCodeLong())
            .isNotEqualTo(137);
        cluster.restore();
        assertThat(client.kv().get("k")).isPresent();
        assertHasMappedEndpoint(cluster);
        assertThat(read(cluster, 0)).isEqualTo("v");
      }
    }
  }

  /** Programs pass endpoints to other containers, which cannot reach this JVM's loopback ports. */
  private static void assertHasMappedEndpoint(KeelsonContainerCluster cluster) {
    var container = cluster.members().get(0);
    String mapped = container.getHost() + ":" + container.getMappedPort(2379);
    assertThat(cluster.endpoints()).containsExactly(mapped);
    assertThat(container.endpoint()).isEqualTo(mapped);
  }

  @Test
  void linkAffectsOnlyItsClient() {
    try (var cluster = new KeelsonContainerCluster(1)) {
      cluster.start();
      var link = cluster.newClientLink();
      try (var linked = client(link.endpoints().get(0));
          var other = client(cluster.endpoint(0))) {
        assertThat(linked.kv().get("k")).isEmpty();

        link.dropResponses();
        var write = linked.kv().async().put("k", "v");
        await().atMost(LONG).until(() -> other.kv().get("k").isPresent());
        link.heal();
        assertThatThrownBy(write::join).hasCauseInstanceOf(IndefiniteException.class);

        link.cut();
        assertTimesOut(linked, LOCAL);
        assertThat(other.kv().get("k")).isPresent();
        cluster.heal();
        assertThat(linked.kv().get("k")).isPresent();
      }
    }
  }

  private static String address(KeelsonContainerCluster cluster, int member) {
    return new ContainerMember(cluster.members().get(member)).address();
  }

  /** Clients reach the member, but it has no quorum and has missed all later writes. */
  private static void assertIsolated(KeelsonContainerCluster cluster, int member) {
    try (var client = client(cluster.endpoint(member))) {
      assertTimesOut(client, Get.key("k"));
      assertThat(client.kv().run(LOCAL).keyValues().getFirst().text()).isEqualTo("before");
    }
  }

  private static void assertTimesOut(KeelsonClient client, Get get) {
    assertThatThrownBy(() -> client.kv().within(Duration.ofSeconds(2)).run(get))
        .isInstanceOf(UnavailableException.class);
  }

  private static String read(KeelsonContainerCluster cluster, int member) {
    try (var client = client(cluster.endpoint(member))) {
      return client.kv().get("k").orElseThrow().text();
    }
  }

  /** An election can leave the outcome unknown, so the put is repeated. */
  private static void put(KeelsonContainerCluster cluster, int member, String value) {
    try (var client = client(cluster.endpoint(member))) {
      await()
          .atMost(LONG)
          .ignoreExceptionsInstanceOf(KeelsonException.class)
          .until(() -> client.kv().within(Duration.ofSeconds(5)).put("k", value) > 0);
    }
  }

  private static KeelsonClient client(String endpoint) {
    return KeelsonClient.builder().endpoints(endpoint).callTimeout(Duration.ofMinutes(1)).build();
  }
}
