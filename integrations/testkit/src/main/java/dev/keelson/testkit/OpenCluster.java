package dev.keelson.testkit;

import dev.keelson.client.ClientBuilder;
import dev.keelson.client.Delete;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.KeyRange;
import dev.keelson.client.Tls;
import dev.keelson.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;

/** The running cluster of a class or a test. */
final class OpenCluster implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final EmbeddedCluster cluster;
  private final boolean keepData;
  private boolean used;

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

  /** For a client of these endpoints, with what their TLS needs. */
  ClientBuilder clientOf(List<String> endpoints) {
    var builder = KeelsonClient.builder().endpoints(endpoints);
    cluster
        .clientCertificate()
        .map(own -> Tls.trusting(own.authority()).showing(own.certificate(), own.key()))
        .ifPresent(builder::tls);
    return builder;
  }

  /** Restarts members and ends faults that the test before has left, and deletes its data. */
  void makeReadyForAnotherTest() {
    if (!used) {
      used = true;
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

  /** May run twice, so that a failed attempt is repeated. */
  private static void clear(KeelsonClient client) {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      try {
        // A linearizable read returns when this member has applied all earlier writes: then its
        // list of leases is complete.
        client.kv().run(Delete.range(KeyRange.all()));
        var unused = client.kv().get("any");
        client.leases().list().forEach(client.leases()::revoke);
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
