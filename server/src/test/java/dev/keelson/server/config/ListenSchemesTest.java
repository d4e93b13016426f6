package dev.keelson.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("TL-schemes")
class ListenSchemesTest {
  private static ServerCommand.Run listening(String urls) {
    var flags =
        List.of(
            "--listen-client-urls=" + urls,
            "--advertise-client-urls=https://a.example:2379",
            "--cert-file=/c/server.crt",
            "--key-file=/c/server.key",
            "--trusted-ca-file=/c/ca.crt",
            "--client-cert-auth");
    return (ServerCommand.Run) ServerCommand.read(flags, Map.of(), _ -> "");
  }

  @Test
  void oneAddressKeepsBothSchemesAndThePlainUrlGetsAWarning() {
    var run = listening("https://127.0.0.1:2379,http://localhost:2379,http://127.0.0.1:2379");

    assertThat(run.config().listeners().listenClientUrls())
        .hasToString("[https://127.0.0.1:2379, http://127.0.0.1:2379]");
    assertThat(run.warnings().toString())
        .contains("ignoring client cert auth for this URL: http://127.0.0.1:2379");
  }

  @Test
  void aPlainUrlOnLoopbackDoesNotOpenTheWildcardAddressToPlaintext() {
    for (var urls :
        List.of(
            "https://0.0.0.0:2379,http://127.0.0.1:2379",
            "http://127.0.0.1:2379,https://0.0.0.0:2379")) {
      var run = listening(urls);

      assertThat(run.config().listeners().listenClientUrls()).hasToString("[https://0.0.0.0:2379]");
      assertThat(run.warnings()).anyMatch(line -> line.contains("ignoring http://127.0.0.1:2379"));
    }
  }
}
