package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Quota;
import dev.keelson.client.QuotaExceededException;
import dev.keelson.testkit.KeelsonCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Uses the quota API that the third release added. */
@KeelsonCluster
@Timeout(300)
class ReleasedQuotaApiTest {
  @Test
  void quotaRejectsAWriteUntilItIsDeleted(KeelsonClient client) {
    client.quotas().set(Quota.of("tenants/*/").withMaxKeys(1));
    client.kv().put("tenants/a/1", "fits");

    assertThrows(QuotaExceededException.class, () -> client.kv().put("tenants/a/2", "too many"));
    assertEquals(1, client.quotas().list().getFirst().prefixes().getFirst().keys());

    client.quotas().delete("tenants/*/");
    client.kv().put("tenants/a/2", "fits");
  }
}
