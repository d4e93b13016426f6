package dev.keelson.testkit;

import dev.keelson.client.ClientBuilder;
import dev.keelson.client.DefiniteException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.Tls;
import dev.keelson.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalInt;

/** The running cluster of a class or a test. */
final class OpenCluster implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final EmbeddedCluster cluster;
  private final boolean keepData;

  /** Whether the innermost class is still in its setup. */
  private boolean inSetup = true;

  private volatile boolean handedOut;

  /** For each class whose setup has finished and whose tests are running, the innermost first. */
  private final Deque<Fixture> fixtures = new ArrayDeque<>();

  private OpenCluster(EmbeddedCluster cluster, boolean keepData) {
    this.cluster = cluster;
    this.keepData = keepData;
  }

  static OpenCluster start(KeelsonCluster wanted) {
    var builder = EmbeddedCluster.builder().members(wanted.members());
    for (String flag : wanted.flags()) {
      int equals = flag.indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException("invalid flag, expected name=value: " + flag);
      }
      builder.flag(flag.substring(0, equals), flag.substring(equals + 1));
    }
    if (wanted.tls()) {
      builder.tls();
    }
    return new OpenCluster(builder.start(), wanted.keepData());
  }

  EmbeddedCluster cluster() {
    return cluster;
  }

  /** For code that may write to the cluster. */
  EmbeddedCluster handOut() {
    handedOut = true;
    return cluster;
  }

  /** For a client of these endpoints, with what their TLS needs. */
  ClientBuilder clientOf(List<String> endpoints) {
    var builder = KeelsonClient.builder().endpoints(endpoints);
    cluster
        .clientCertificate()
        .map(own -> Tls.trusting(own.authority()).showing(own.certificate(), own.key()))
        .ifPresent(builder::tls);
    return builder;
  }

  /** Restarts members and ends faults that the test before has left, and undoes its writes. */
  void makeReadyForAnotherTest() {
    if (inSetup) {
      inSetup = false;
      fixtures.push(handedOut && !keepData ? readFixture() : Fixture.EMPTY);
      return;
    }
    cluster.restore();
    if (!keepData) {
      // All calls go to one member: another might not know all leases yet.
      try (var client = clientOf(List.of(cluster.endpoint(0))).callTimeout(PATIENCE).build()) {
        clear(client);
      }
    }
  }

  /** The setup of a nested class starts from that of the class around it. */
  void enterNestedClass() {
    makeReadyForAnotherTest();
    inSetup = true;
  }

  void leaveNestedClass() {
    if (!inSetup) {
      fixtures.pop();
    }
    inSetup = false;
  }

  /** The setup of a class may leave the cluster without a quorum, or enable authentication. */
  private Fixture readFixture() {
    OptionalInt leader = cluster.leader();
    if (leader.isEmpty()) {
      return Fixture.EMPTY;
    }
    try (var client = clientOf(List.of(cluster.endpoint(leader.getAsInt()))).build()) {
      return Fixture.of(client);
    } catch (DefiniteException e) {
      return Fixture.EMPTY;
    }
  }

  /** May run twice, so that a failed attempt is repeated. */
  private void clear(KeelsonClient client) {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      try {
        fixtures.element().restore(client);
        return;
      } catch (KeelsonException e) {
        if (System.nanoTime() - deadline > 0) {
          throw e;
        }
      }
    }
  }

  @Override
  public void close() {
    cluster.close();
  }
}
