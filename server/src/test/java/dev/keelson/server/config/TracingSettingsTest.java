package dev.keelson.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TracingSettingsTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "--distributed-tracing-sampling-rate=1000001 | must be from 0 to 1000000",
        "--distributed-tracing-address=https://a:4317 | TLS connections to the"
            + " collector are not supported",
        "--distributed-tracing-address=a | a: has no port",
        "--distributed-tracing-service-name= | must not be empty"
      })
  void settingsOfTracingCountOnceItIsOn(String flag, String reason) throws ConfigException {
    assertThat(ServerConfig.of(flag).tracing()).isEmpty();
    assertThatThrownBy(() -> ServerConfig.of("--enable-distributed-tracing", flag))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void theCollectorMayBeAUrl() throws ConfigException {
    var flags =
        List.of("--enable-distributed-tracing", "--distributed-tracing-address=http://a:4317");

    assertThat(ServerConfig.of(flags.toArray(String[]::new)).tracing())
        .contains(new ServerConfig.Tracing("a:4317", "etcd", "", 0));
  }
}
