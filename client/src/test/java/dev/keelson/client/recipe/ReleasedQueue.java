package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.Claim;
import dev.keelson.client.Condition;
import dev.keelson.client.Deadline;
import dev.keelson.client.Delete;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Txn;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/** Sends the requests that the {@link AcknowledgedQueue} of 0.2.0 sends. */
record ReleasedQueue(KeelsonClient client, String name) {
  record Taken(Claim claim, KeyValue element) {
    void acknowledge() {
      claim.releaseWith(Txn.of(Delete.key(element.key())));
      claim.close();
    }
  }

  void add(long element) {
    client.kv().put(name + "/elements/" + UUID.randomUUID(), Long.toString(element));
  }

  Optional<Taken> poll() throws InterruptedException {
    var claimed =
        client.kv().run(Get.prefix(name + "/claims/")).keyValues().stream()
            .map(KeyValue::key)
            .toList();
    Get oldest =
        Get.prefix(name + "/elements/")
            .ascendingBy(Get.Order.CREATE_REVISION)
            .limit(claimed.size() + 1L);
    for (KeyValue element : client.kv().run(oldest).keyValues()) {
      Bytes key = Bytes.of(element.key().utf8().replace("/elements/", "/claims/"));
      if (!claimed.contains(key)) {
        var lease = client.leases().keep(Duration.ofMinutes(10));
        var claim =
            client
                .coordination()
                .claim(
                    lease,
                    key,
                    Bytes.EMPTY,
                    Deadline.never(),
                    Condition.on(element.key()).isStill(element));
        claim.ifPresentOrElse(Claim::closeLeaseOnRelease, lease::close);
        return claim.map(own -> new Taken(own, element));
      }
    }
    return Optional.empty();
  }
}
