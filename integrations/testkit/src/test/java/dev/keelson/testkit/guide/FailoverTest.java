package dev.keelson.testkit.guide;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.KeelsonClient;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.testkit.KeelsonCluster;
import org.junit.jupiter.api.Test;

// guide: junit
@KeelsonCluster(members = 3)
class FailoverTest {
  @Test
  void anotherMemberLeads(EmbeddedCluster cluster, KeelsonClient client) {
    cluster.kill(cluster.awaitLeader());
    assertThat(client.kv().get("k")).isEmpty();
  }
}
// end
