package dev.keelson.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.server.config.LogSetting.Format;
import dev.keelson.server.config.LogSetting.Output;
import dev.keelson.server.config.LogSetting.Rotation;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogFlagsTest {
  @Test
  void byDefaultTextGoesToStandardError() throws ConfigException {
    assertThat(ServerConfig.of().log()).isEqualTo(LogSetting.DEFAULT);
    assertThat(ServerConfig.of("--log-outputs=stderr,systemd/journal").log())
        .isEqualTo(LogSetting.DEFAULT);
  }

  @Test
  void underTheNameEtcdItIsJson() {
    var run = (ServerCommand.Run) ServerCommand.readAsEtcd(List.of(), Map.of(), _ -> "");

    assertThat(run.config().log().format()).isEqualTo(Format.JSON);
  }

  @Test
  void outputsMayBeSeveral() throws ConfigException {
    assertThat(ServerConfig.of("--log-outputs=stdout,/l/m.log,stdout").log().outputs())
        .containsExactly(new Output.StandardOutput(), new Output.ToFile(Path.of("/l/m.log")));
  }

  @Test
  void aFileIsRotatedAsTold() throws ConfigException {
    var defaults = ServerConfig.of("--log-outputs=/l/m.log", "--enable-log-rotation").log();
    var told =
        ServerConfig.of(
                "--log-outputs=/l/m.log",
                "--enable-log-rotation",
                "--log-rotation-config-json={\"maxsize\": 5, \"maxage\": 7, \"maxbackups\": 3,"
                    + " \"localtime\": true, \"compress\": true}")
            .log();

    assertThat(defaults.rotation()).contains(new Rotation(100 << 20, 0, 0, false, false));
    assertThat(told.rotation()).contains(new Rotation(5 << 20, 7, 3, true, true));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      value = {
        "--log-outputs=stderr | | must be a single file with --enable-log-rotation",
        "--log-outputs=/a,/b | | must be a single file with --enable-log-rotation",
        "--log-outputs=/a | {maxsize | must be a JSON object",
        "--log-outputs=/a | [] | must be a JSON object",
        "--log-outputs=/a | {\"max-size\": 1} | contains the unknown key 'max-size';"
            + " did you mean 'maxsize'?",
        "--log-outputs=/a | {\"maxsize\": -1} | 'maxsize' must be an integer, 0 or more",
        "--log-outputs=/a | {\"compress\": 7} | 'compress' must be true or false"
      })
  void whatCannotBeRotatedIsRefused(String outputs, String json, String reason) {
    String rotation = "--log-rotation-config-json=" + (json == null ? "" : json);

    assertThatThrownBy(() -> ServerConfig.of("--enable-log-rotation", outputs, rotation))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(reason);
  }
}
