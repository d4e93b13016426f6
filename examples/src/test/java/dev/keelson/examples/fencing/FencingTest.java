package dev.keelson.examples.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.KeelsonClient;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.testkit.KeelsonCluster;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Cuts off the leader during a job. Run it with {@code -Dfencing=off} to see the split brain. */
@KeelsonCluster
@Timeout(300)
@Tag("full")
class FencingTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  @Test
  void oldLeaderCannotWriteAfterTheNewOne(EmbeddedCluster cluster) throws Exception {
    boolean fencing = !"off".equals(System.getProperty("fencing"));

    assertOneWriterAtATime(cutOffTheLeader(cluster, fencing));
  }

  @Test
  void sameCheckFailsWithoutAToken(EmbeddedCluster cluster) throws Exception {
    List<String> writes = cutOffTheLeader(cluster, false);

    assertThatThrownBy(() -> assertOneWriterAtATime(writes))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("split brain", "accepted bob", "accepted alice");
  }

  private static void assertOneWriterAtATime(List<String> writes) {
    assertThat(writes.stream().dropWhile(line -> !line.startsWith("accepted bob")))
        .withFailMessage("split brain: alice wrote after bob took over: %s", writes)
        .isNotEmpty()
        .noneMatch(line -> line.startsWith("accepted alice"));
  }

  /** Returns the ledger's log. */
  private static List<String> cutOffTheLeader(EmbeddedCluster cluster, boolean fencing)
      throws Exception {
    var writes = new CopyOnWriteArrayList<String>();
    try (var ledger =
            new Ledger(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), writes::add);
        var link = cluster.newClientLink();
        var alice = new Instance("alice", link.endpoints(), ledger, fencing)) {
      alice.awaitJob(); // Alice has checked that she leads.
      link.cut();

      try (var bob = new Instance("bob", cluster.endpoints(), ledger, fencing)) {
        bob.awaitJob(); // Alice's session has expired.
        bob.finishJob();
        await().atMost(LONG).until(() -> writes.size() == 1);

        alice.finishJob();
        await().atMost(LONG).until(() -> writes.size() == 2);
      }
      assertThat(link.lostBytes()).isPositive();
      link.heal();
      return List.copyOf(writes);
    }
  }

  /** A running worker whose jobs take until the test finishes them. */
  private static final class Instance implements AutoCloseable {
    private final Semaphore finished = new Semaphore(0);
    private final KeelsonClient client;
    private final Thread thread;

    Instance(String name, List<String> endpoints, Ledger ledger, boolean fencing) {
      client = KeelsonClient.builder().endpoints(endpoints).build();
      var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ledger.port()));
      thread =
          Thread.startVirtualThread(new Worker(client, request, name, fencing, finished::acquire));
    }

    void awaitJob() {
      await().atMost(LONG).until(finished::hasQueuedThreads);
    }

    void finishJob() {
      finished.release();
    }

    @Override
    public void close() {
      thread.interrupt();
      await().atMost(LONG).until(() -> !thread.isAlive());
      client.close();
    }
  }
}
