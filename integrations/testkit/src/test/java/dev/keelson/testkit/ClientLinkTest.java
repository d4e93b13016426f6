package dev.keelson.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.ClientBuilder;
import dev.keelson.client.DefiniteException;
import dev.keelson.client.IndefiniteException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Tls;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.faults.ClientLink;
import dev.keelson.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The faults of a link affect exactly the clients that use it. */
@KeelsonCluster
@Timeout(240)
@Tag("safety")
class ClientLinkTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final int STEPS = 16;

  private enum Fault {
    NONE,
    RESPONSES,
    CUT
  }

  private static ClientBuilder clientOf(EmbeddedCluster cluster, ClientLink link) {
    var builder = KeelsonClient.builder().endpoints(link.endpoints()).callTimeout(LONG);
    cluster
        .clientCertificate()
        .map(own -> Tls.trusting(own.authority()).showing(own.certificate(), own.key()))
        .ifPresent(builder::tls);
    return builder;
  }

  /** Without health checks, the client keeps its connection however slow the machine is. */
  private static KeelsonClient connected(EmbeddedCluster cluster, ClientLink link) {
    var client = clientOf(cluster, link).replaceConnections(false).keepAlive(LONG, LONG).build();
    client.kv().put("connected", "yes");
    return client;
  }

  @Test
  void writeOfACutClientIsNeverApplied(EmbeddedCluster cluster, ClientLink one, ClientLink two) {
    try (var cutOff = connected(cluster, one);
        var other = connected(cluster, two)) {
      one.cut();
      var write = cutOff.kv().async().put("k", "v".repeat(1000));
      await().atMost(LONG).until(() -> one.lostBytes() > 1000);
      other.kv().put("other", "v");
      assertThat(write).isNotDone();

      cluster.heal();

      assertThatThrownBy(write::join).hasCauseInstanceOf(IndefiniteException.class);
      assertThat(cutOff.kv().get("other")).isPresent();
      assertThat(cutOff.kv().get("k")).isEmpty();
      assertThat(two.lostBytes()).isZero();
    }
  }

  @Test
  @KeelsonCluster(tls = true)
  void writeWithoutAResponseIsAppliedOnceOverTls(
      EmbeddedCluster cluster, ClientLink link, KeelsonClient observer) {
    try (var client = connected(cluster, link)) {
      link.dropResponses();
      var write = client.kv().async().put("k", "v");
      await().atMost(LONG).until(() -> observer.kv().within(LONG).get("k").isPresent());
      await().atMost(LONG).until(() -> link.lostBytes() > 0);

      link.heal();

      assertThatThrownBy(write::join).hasCauseInstanceOf(IndefiniteException.class);
      assertThat(client.kv().get("k").orElseThrow().version()).isEqualTo(1);
    }
  }

  @Test
  void linkSurvivesARestartOfItsMember(EmbeddedCluster cluster, ClientLink link) {
    try (var client = connected(cluster, link)) {
      cluster.kill(0);
      assertThatThrownBy(() -> client.kv().within(Duration.ofMillis(100)).get("connected"))
          .isInstanceOf(DefiniteException.class);

      cluster.restart(0);

      assertThat(client.kv().get("connected")).isPresent();
    }
  }

  static LongStream seeds() {
    return Seeds.of(ClientLinkTest.class, 1, 20);
  }

  /** The clients know all members, look for the leader and reload their endpoints. */
  @ParameterizedTest
  @MethodSource("seeds")
  @KeelsonCluster(members = 3)
  void outcomesMatchRandomFaults(long seed, EmbeddedCluster cluster, ClientLink a, ClientLink b) {
    var random = new Random(seed);
    var links = List.of(a, b);
    Fault[] faults = {Fault.NONE, Fault.NONE};
    var applied = new ArrayList<String>();
    var notApplied = new ArrayList<String>();
    try (var first = clientOf(cluster, a).endpointRefresh(Duration.ofMillis(50)).build();
        var second = clientOf(cluster, b).build()) {
      var clients = List.of(first, second);
      for (int step = 0; step < STEPS; step++) {
        int changed = random.nextInt(2);
        switch (random.nextInt(6)) {
          case 0 -> {
            links.get(changed).cut();
            faults[changed] = Fault.CUT;
          }
          case 1, 2 -> {
            links.get(changed).dropResponses();
            faults[changed] = faults[changed] == Fault.CUT ? Fault.CUT : Fault.RESPONSES;
          }
          case 3, 4 -> {
            links.get(changed).heal();
            faults[changed] = Fault.NONE;
          }
          default -> {
            cluster.heal();
            Arrays.fill(faults, Fault.NONE);
          }
        }
        int writer = random.nextInt(2);
        String key = "seed %d, step %d, fault %s".formatted(seed, step, faults[writer]);
        write(clients.get(writer), key, faults[writer], applied, notApplied);
      }
      cluster.heal();
      assertThat(applied).allMatch(key -> first.kv().get(key).isPresent());
      assertThat(notApplied).allMatch(key -> second.kv().get(key).isEmpty());
    }
  }

  private static void write(
      KeelsonClient client,
      String key,
      Fault fault,
      List<String> applied,
      List<String> notApplied) {
    if (fault == Fault.NONE) {
      KeelsonClusterTest.until(() -> client.kv().put(key, "v") > 0);
      applied.add(key);
      return;
    }
    try {
      client.kv().within(Duration.ofMillis(100)).put(key, "v");
      throw new AssertionError("a response arrived: " + key);
    } catch (DefiniteException e) {
      notApplied.add(key);
    } catch (IndefiniteException e) {
      if (fault == Fault.CUT) {
        notApplied.add(key);
      }
    }
  }
}
