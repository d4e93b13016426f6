package dev.keelson.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Put;
import dev.keelson.client.Quota;
import dev.keelson.embedded.EmbeddedCluster;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@KeelsonCluster
@Timeout(240)
class FixtureTest {
  @BeforeAll
  static void write(KeelsonClient client) {
    client.quotas().set(Quota.of("kept/").withMaxKeys(1));
    client.kv().put("changed", "1");
    client.kv().put("deleted", "2");
    client
        .kv()
        .run(Put.of("leased", "3").withLease(client.leases().grant(Duration.ofMinutes(10)).id()));
  }

  @RepeatedTest(2)
  void everyTestSeesWhatTheSetupHasWritten(KeelsonClient client) {
    assertThat(client.kv().run(Get.prefix("")).keyValues())
        .map(KeyValue::text)
        .containsExactly("1", "2", "3");
    assertThat(client.leases().list()).hasSize(1);

    assertThat(client.quotas().list())
        .map(usage -> usage.quota().pattern())
        .containsExactly("kept/");

    client.kv().put("changed", "other");
    client.kv().delete("deleted");
    client.kv().put("added", "4");
    client.quotas().delete("kept/");
    client.quotas().set(Quota.of("deleted").withMaxBytes(1));
    client.leases().grant(Duration.ofMinutes(10));
  }

  @Test
  void clusterInMemoryRefusesABackupDirectory() {
    assertThatThrownBy(() -> EmbeddedCluster.builder().flag("backup-dir", "backups").start())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("onDisk");
  }

  @Nested
  class First extends WithSetup {}

  @Nested
  class Second extends WithSetup {}

  abstract static class WithSetup {
    @BeforeAll
    static void writeMore(KeelsonClient client) {
      assertThat(client.kv().putIfAbsent("nested", "4")).isTrue();
    }

    @RepeatedTest(2)
    void seesBothSetups(KeelsonClient client) {
      assertThat(client.kv().run(Get.prefix("")).keyValues())
          .map(KeyValue::text)
          .containsExactly("1", "2", "3", "4");
      client.kv().put("nested", "other");
    }
  }
}
