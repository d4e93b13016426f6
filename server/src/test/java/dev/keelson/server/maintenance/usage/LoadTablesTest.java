package dev.keelson.server.maintenance.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.google.protobuf.ByteString;
import dev.keelson.api.usage.ClientsRequest;
import dev.keelson.server.maintenance.usage.LoadTables.Call;
import dev.keelson.server.maintenance.usage.LoadTables.Kind;
import dev.keelson.server.state.auth.Client;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class LoadTablesTest {
  private static final long SECOND = 1_000_000_000;
  private static final ClientsRequest DEFAULTS = ClientsRequest.getDefaultInstance();

  private final LoadTables tables = new LoadTables(0);
  private int recorded;

  private void call(long now, String client, String key, long sentBytes) {
    int times = tables.sample(now);
    if (times > 0) {
      recorded++;
      var from = new Client(client, "10.0.0.1");
      var name = ByteString.copyFromUtf8(key);
      tables.record(now, new Call(from, Kind.READ, name, false, false, 0, sentBytes, 0), times);
    }
  }

  @Test
  void fewCallsAreCountedExactlyAndExpire() {
    for (int i = 0; i < 30; i++) {
      call(i, "frequent", "/registry/pods/default/a", 1);
    }
    call(SECOND, "large", "/registry/example.com/widgets/default/a", 5_000);

    var report = tables.report(10 * SECOND, DEFAULTS);
    var byBytes = DEFAULTS.toBuilder().setOrder(ClientsRequest.Order.BYTES).build();

    assertThat(report.getClients(0).getName()).isEqualTo("frequent");
    assertThat(report.getClients(0).getLoad().getCalls()).isEqualTo(3);
    assertThat(tables.report(10 * SECOND, byBytes).getPrefixesList())
        .extracting(row -> row.getKey().toStringUtf8())
        .containsExactly("/registry/example.com/widgets/", "/registry/pods/");
    assertThat(tables.report(20 * SECOND, DEFAULTS).getClientsList()).isEmpty();
  }

  @Test
  void aBusyClientIsFoundAmongAMillionByRecordingFewCalls() {
    int calls = 1_100_000;
    for (int i = 0; i < calls; i++) {
      String name = i % 11 == 0 ? "busy" : Integer.toString(i);
      call(i * (10 * SECOND / calls), name, "/tenants/" + name + "/key", 0);
    }

    var report = tables.report(10 * SECOND, DEFAULTS);

    assertThat(recorded).isLessThan(calls / 30);
    assertThat(report.getTotal().getCalls()).isCloseTo(110_000, withinPercentage(5));
    assertThat(report.getClients(0).getName()).isEqualTo("busy");
    assertThat(report.getClients(0).getLoad().getCalls()).isCloseTo(10_000, withinPercentage(15));
    assertThat(report.getPrefixes(0).getKey().toStringUtf8()).isEqualTo("/tenants/busy/");
    assertThat(report.getKeys(0).getKey().toStringUtf8()).isEqualTo("/tenants/busy/key");
  }

  @Test
  void aTableKeepsItsSizeWithAMillionRows() {
    var table = new HeavyHitters<Integer>();
    var call = new Call(Client.LOCAL, Kind.READ, ByteString.EMPTY, false, false, 0, 0, 0);
    for (int i = 0; i < 1_000_000; i++) {
      table.row(i > 900_000 && i % 20 == 0 ? -1 : i).count(call, 1);
    }

    var kept = new ArrayList<Integer>();
    table.forEach((key, _) -> kept.add(key));

    assertThat(kept).hasSizeLessThanOrEqualTo(HeavyHitters.CAPACITY).contains(-1);
  }

  @Test
  void longNamesAndSlowCallsAreLimited() {
    String name = "n".repeat(100_000);
    var key = ByteString.copyFromUtf8(name);
    var call = new Call(new Client(name, "local"), Kind.READ, key, false, false, 0, 0, SECOND);
    for (int i = 0; i < 1_000; i++) {
      tables.record(i * SECOND, call, 1);
      tables.recordSlow(i * SECOND, call, "etcdserverpb.KV/Range", "OK");
    }

    var report = tables.report(1_000 * SECOND, DEFAULTS);

    assertThat(report.getSlowCallsCount()).isEqualTo(50);
    assertThat(report.getSlowCalls(0).getAgeMillis()).isEqualTo(1_000);
    assertThat(report.getSerializedSize()).isLessThan(32_000);
  }
}
