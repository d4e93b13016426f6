package dev.keelson.client;

import dev.keelson.embedded.EmbeddedCluster;
import java.util.List;

/** Keelson members in this JVM, with their disks in memory. */
public record KeelsonStore(EmbeddedCluster cluster) implements StoreUnderTest {
  static KeelsonStore running(int members) {
    return new KeelsonStore(
        EmbeddedCluster.builder()
            .members(members)
            .flag("election-timeout", PATIENT_MILLIS)
            .start());
  }

  @Override
  public List<String> endpoints() {
    return cluster.endpoints();
  }

  @Override
  public void stop(int member) {
    cluster.kill(member);
  }

  @Override
  public void start(int member) {
    cluster.restart(member);
    cluster.awaitServing();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
