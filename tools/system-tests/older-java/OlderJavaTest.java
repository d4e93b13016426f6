package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Tls;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.testkit.KeelsonCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs in a copy of examples/outside/cluster, on Java 17 and on Java 21. */
class OlderJavaTest {
  @Test
  @KeelsonCluster(members = 3)
  void injectsFaults(EmbeddedCluster cluster) {
    int isolated = cluster.awaitLeader();
    cluster.isolate(isolated);
    int paused = (isolated + 1) % 3;
    cluster.pause(paused);
    assertTrue(cluster.isUp(paused));
    cluster.stop(paused);
    assertFalse(cluster.isUp(paused));
    assertThrows(IndexOutOfBoundsException.class, () -> cluster.kill(3));

    cluster.restore();

    assertTrue(cluster.isUp(paused));
    assertEquals(Runtime.version().feature() < 21 ? 1 : 0, childJvms());
  }

  /** The value is large enough to be copied through native memory. */
  @Test
  void keepsDataOnDiskWithTls(@TempDir Path data) {
    String value = "v".repeat(5 << 20);
    var builder = EmbeddedCluster.builder().onDisk(data).tls().flag("max-request-bytes", "8388608");
    try (var cluster = builder.start();
        var client = connect(cluster)) {
      client.kv().put("large", value);
    }
    try (var cluster = builder.start();
        var client = connect(cluster)) {
      assertTrue(value.equals(client.kv().get("large").orElseThrow().text()));
    }
    assertEquals(0, childJvms());
  }

  @Test
  void rejectsAnUnknownFlag() {
    var builder = EmbeddedCluster.builder().flag("no-such-flag", "1");

    var failure = assertThrows(IllegalArgumentException.class, builder::start);

    assertTrue(failure.getMessage().contains("no-such-flag"), failure.getMessage());
    assertEquals(0, childJvms());
  }

  private static KeelsonClient connect(EmbeddedCluster cluster) {
    var own = cluster.clientCertificate().orElseThrow();
    return KeelsonClient.builder()
        .endpoints(cluster.endpoints())
        .tls(Tls.trusting(own.authority()).showing(own.certificate(), own.key()))
        .callTimeout(Duration.ofMinutes(1))
        .build();
  }

  private static long childJvms() {
    return ProcessHandle.current()
        .children()
        .filter(child -> child.info().command().orElse("").endsWith("java"))
        .count();
  }
}
