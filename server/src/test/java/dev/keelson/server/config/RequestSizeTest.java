package dev.keelson.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestSizeTest {
  private static final long HEAP_LIMIT = Math.min(Runtime.getRuntime().maxMemory() / 10, 128 << 20);

  private static ServerCommand.Run run(String value) {
    var args = List.of("--max-txn-ops=10000", "--max-request-bytes=" + value);
    var command = ServerCommand.readAsEtcd(args, Map.of(), ServerCommand.disk());
    assertThat(command).isInstanceOf(ServerCommand.Run.class);
    return (ServerCommand.Run) command;
  }

  @Test
  void aSizeAboveTenMebibytesIsAcceptedWithAWarning() {
    var run = run("52428800");

    assertThat(run.config().limits().maxRequestBytes()).isEqualTo(Math.min(52428800, HEAP_LIMIT));
    assertThat(run.warnings()).anyMatch(line -> line.contains("recommended request limit"));
    assertThat(run("10485760").warnings()).noneMatch(line -> line.contains("request limit"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"2147483648", "9223372036854775807", "18446744073709551615"})
  void aHugeSizeIsLimitedByTheHeap(String value) {
    var run = run(value);

    assertThat(run.config().limits().maxRequestBytes()).isEqualTo(HEAP_LIMIT);
    assertThat(run.warnings())
        .anyMatch(
            line -> line.contains("at most " + HEAP_LIMIT + " bytes") && line.contains("heap"));
  }
}
