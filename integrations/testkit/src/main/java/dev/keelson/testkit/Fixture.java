package dev.keelson.testkit;

import dev.keelson.client.Bytes;
import dev.keelson.client.Delete;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Put;
import dev.keelson.client.Quota;
import dev.keelson.client.QuotaUsage;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The keys, leases and prefix quotas that exist before the first test of a class. */
record Fixture(List<KeyValue> keys, Set<Long> leases, List<Quota> quotas) {
  static final Fixture EMPTY = new Fixture(List.of(), Set.of(), List.of());

  /** The client must use only one member. The read lets that member know all leases. */
  static Fixture of(KeelsonClient client) {
    var keys = client.kv().run(Get.range(KeyRange.all())).keyValues();
    return new Fixture(keys, Set.copyOf(client.leases().list()), quotas(client));
  }

  /** Undoes the changes of a test, except that an ended lease does not return. Repeatable. */
  void restore(KeelsonClient client) {
    // First, because a quota can refuse the other calls.
    quotas(client).forEach(quota -> client.quotas().delete(quota.pattern()));
    restoreKeys(client);
    quotas.forEach(client.quotas()::set);
  }

  private static List<Quota> quotas(KeelsonClient client) {
    return client.quotas().list().stream().map(QuotaUsage::quota).toList();
  }

  private void restoreKeys(KeelsonClient client) {

    if (keys.isEmpty()) {
      client.kv().run(Delete.range(KeyRange.all()));
    }
    Set<Bytes> known = keys.stream().map(KeyValue::key).collect(Collectors.toSet());
    var now = of(client);
    Set<KeyValue> unchanged = Set.copyOf(now.keys);
    for (KeyValue stored : now.keys) {
      if (!known.contains(stored.key())) {
        client.kv().delete(stored.key());
      }
    }
    for (KeyValue key : keys) {
      if (!unchanged.contains(key) && (key.lease() == 0 || now.leases.contains(key.lease()))) {
        var put = Put.of(key.key(), key.value());
        client.kv().run(key.lease() == 0 ? put : put.withLease(key.lease()));
      }
    }
    now.leases.stream().filter(id -> !leases.contains(id)).forEach(client.leases()::revoke);
  }
}
