package dev.keelson.server.api.inspect;

import static dev.keelson.server.api.inspect.BrowsedStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.console.LeaseState;
import dev.keelson.api.console.LeasesRequest;
import dev.keelson.api.console.LeasesResponse;
import dev.keelson.raft.Bytes;
import dev.keelson.server.api.port.TestPort;
import dev.keelson.server.state.auth.Permission;
import dev.keelson.server.state.auth.TestStates;
import dev.keelson.storage.mvcc.StoredLease;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leases that the caller may not see neither occupy the Inspect thread nor change a page. */
@Tag("safety")
@Tag("full")
@Tag("I21")
class HiddenLeasesTest {
  private static final long LAST = 2_500;

  @Test
  void longScanTakesSeveralTurnsAndStopsOnlyAtVisibleLeases() {
    var user =
        TestStates.sessionWith(
            List.of(new Permission(Permission.Kind.READ, bytes("/a/"), bytes("/a0"))));
    try (var port = TestPort.start();
        var tenant = new TenantStore(port.dependencies(), user.state())) {
      for (long id = 1; id <= LAST; id++) {
        tenant.store.putLease(new StoredLease(id, 60, 0, 0));
      }
      var txn = tenant.store.begin();
      txn.put(bytes("/a/first"), Bytes.EMPTY, 1);
      txn.put(bytes("/a/last"), Bytes.EMPTY, LAST);
      txn.commit();
      tenant.commit();

      var all = list(tenant, 2);
      assertThat(tenant.views.get()).as("turns on the Inspect thread").isGreaterThan(2);
      assertThat(all.getLeasesList()).extracting(LeaseState::getId).containsExactly(1L, LAST);
      assertThat(all.getNextCursor()).isEmpty();

      var page = list(tenant, 1);
      assertThat(page.getLeasesList()).extracting(LeaseState::getId).containsExactly(1L);
      assertThat(ByteBuffer.wrap(page.getNextCursor().toByteArray()).getLong()).isEqualTo(LAST);
    }
  }

  private static LeasesResponse list(TenantStore tenant, int limit) {
    var request = LeasesRequest.newBuilder().setLimit(limit).build();
    return (LeasesResponse) tenant.call("keelson.inspect.Inspect/Leases", request, 0);
  }
}
