package dev.keelson.spring.boot;

import dev.keelson.api.status.StatusCode;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import java.time.Duration;
import java.util.Map;

/** The result of a linearizable read, which requires a quorum and valid credentials. */
record HealthProbe(String status, Map<String, Object> details) {
  static HealthProbe run(KeelsonClient client, Duration timeout) {
    try {
      long revision = client.within(timeout).kv().run(Get.key("health").countOnly()).revision();
      return new HealthProbe("UP", Map.of("revision", revision));
    } catch (KeelsonException e) {
      // The user has logged in, and needs no permission for this key.
      return e.code() == StatusCode.PERMISSION_DENIED
          ? new HealthProbe("UP", Map.of())
          : new HealthProbe("DOWN", Map.of("error", String.valueOf(e.getMessage())));
    }
  }
}
