package dev.keelson.cli.usage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.usage.ClientsResponse;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopReportTest {
  @ParameterizedTest
  @CsvSource({
    "etcdserverpb.KV/Put, Put",
    "keelson.quota.Quota/Set, Quota.Set",
    "keelson.inspect.Inspect/Usage, Inspect.Usage"
  })
  void aSlowCallOfAnExtensionNamesItsService(String method, String shown) {
    var load = ClientsResponse.newBuilder();
    load.addSlowCallsBuilder().setMethod(method);

    assertThat(new TopReport(load.build()).lines(1).getLast()).endsWith("  " + shown);
  }
}
