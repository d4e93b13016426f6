package dev.keelson.testkit;

import dev.keelson.api.quota.QuotaDeleteRequest;
import dev.keelson.api.quota.QuotaGrpc;
import dev.keelson.api.quota.QuotaListRequest;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.quota.QuotaSetRequest;
import dev.keelson.api.quota.QuotaStatus;
import dev.keelson.client.Bytes;
import dev.keelson.client.Delete;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Put;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The keys, leases and quotas that exist before the first test of a class. */
record Fixture(List<KeyValue> keys, Set<Long> leases, List<QuotaRule> quotas) {
  static final Fixture EMPTY = new Fixture(List.of(), Set.of(), List.of());

  /** The client must use only one member. The read lets that member know all leases. */
  static Fixture of(KeelsonClient client) {
    var keys = client.kv().run(Get.range(KeyRange.all())).keyValues();
    return new Fixture(keys, Set.copyOf(client.leases().list()), quotas(client));
  }

  /** Undoes the changes of a test, except that an ended lease does not return. Repeatable. */
  void restore(KeelsonClient client) {
    // First, because a quota can refuse the other calls.
    for (QuotaRule rule : quotas(client)) {
      var request = QuotaDeleteRequest.newBuilder().setPattern(rule.getPattern());
      if (rule.hasClient()) {
        request.setClient(rule.getClient());
      }
      await(client.raw().change(QuotaGrpc.getDeleteMethod(), request.build()));
    }
    restoreKeys(client);
    for (QuotaRule rule : quotas) {
      var request =
          QuotaSetRequest.newBuilder()
              .setRule(rule.toBuilder().clearSetMillis().clearExpiresMillis())
              .setTtlSeconds(Math.max(0, rule.getExpiresMillis() - rule.getSetMillis()) / 1_000);
      await(client.raw().change(QuotaGrpc.getSetMethod(), request.build()));
    }
  }

  private static List<QuotaRule> quotas(KeelsonClient client) {
    var all =
        await(client.raw().read(QuotaGrpc.getListMethod(), QuotaListRequest.getDefaultInstance()));
    return Stream.concat(all.getQuotasList().stream(), all.getClientQuotasList().stream())
        .filter(status -> !status.getExpired())
        .map(QuotaStatus::getRule)
        .toList();
  }

  private static <T> T await(CompletableFuture<T> call) {
    try {
      return call.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException failure ? failure : e;
    }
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
