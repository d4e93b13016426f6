package dev.keelson.server.maintenance.usage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.storage.mvcc.KeyInterval;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("safety")
class TenantGrowthTest {
  @Test
  void growthIsNotEstimatedFromTheSizesOfUnreadablePrefixes() {
    try (var scanned = new ScannedStore(4)) {
      for (int i = 0; i < 20; i++) {
        scanned.put("/others/" + i + "/k", 100);
      }
      scanned.after(Duration.ofMinutes(2));
      scanned.put("/own/k", 100_000);
      scanned.put("/others/0/k", 100);
      scanned.compactAndRemove();
      scanned.after(Duration.ofMinutes(2));
      var request = ScannedStore.request("/own/").build();
      assertThat(scanned.ask(request).getTotal().hasGrowthBytes()).as("for root").isTrue();

      try (var view = scanned.store.openView()) {
        var own = List.of(KeyInterval.ofPrefix(ScannedStore.key("/own/")));
        var tenant = new SpaceQuery.Reader(1, view, own, false, () -> false);
        var response = new SpaceQuery(scanned.scan, request, tenant).respond(Optional.empty());

        assertThat(response.getTotal().hasGrowthBytes()).isFalse();
      }
    }
  }
}
