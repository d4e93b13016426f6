package dev.keelson.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pings, shared ports, and how long is long. */
class ConnectionFlagsTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void withoutAFlagClientsMayPingEverySecond() throws ConfigException {
    var config = ServerConfig.of();

    assertThat(config.connections())
        .isEqualTo(new ServerConfig.Connections(false, SECOND, 7_200 * SECOND, 20 * SECOND));
    assertThat(config.warnings())
        .isEqualTo(new ServerConfig.Warnings(SECOND / 10, 3 * SECOND / 10));
  }

  @ParameterizedTest
  @ValueSource(strings = {"interval", "timeout"})
  void zeroOfEitherSendsNoPings(String part) throws ConfigException {
    assertThat(ServerConfig.of("--grpc-keepalive-" + part + "=0s").connections().pingNanos())
        .isZero();
  }

  @Test
  void aFileOfEtcdHasNanosecondsAndASection() {
    var text =
        """
        grpc-keepalive-min-time: 5000000000
        warning-apply-duration: 200000000
        socket-options: {reuse-port: true, reuse-address: true}
        """;
    var run =
        (ServerCommand.Run)
            ServerCommand.readAsEtcd(List.of("--config-file=m.yml"), Map.of(), _ -> text);

    assertThat(run.config().connections().leastPingNanos()).isEqualTo(5 * SECOND);
    assertThat(run.config().connections().reusePort()).isTrue();
    assertThat(run.config().warnings().applyNanos()).isEqualTo(SECOND / 5);
    assertThat(run.warnings()).noneMatch(line -> line.contains("that have no effect"));
  }

  @Test
  void aTimeNeedsAUnit() {
    assertThatThrownBy(() -> ServerConfig.of("--grpc-keepalive-timeout=20"))
        .hasMessage("--grpc-keepalive-timeout=20: must be a duration such as 20s");
  }
}
