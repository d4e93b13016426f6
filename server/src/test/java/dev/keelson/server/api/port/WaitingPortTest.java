package dev.keelson.server.api.port;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.config.ServerConfig;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WaitingPortTest {
  @Test
  void memberNameWithQuotesStaysTextInTheHealthResponse() throws Exception {
    String reason = "the etcd data of a\",\"health\":\"true\\";
    try (var reserved = ReservedPort.any()) {
      String url = "http://" + reserved.endpoint();
      var config = ServerConfig.of("--listen-client-urls=" + url, "--advertise-client-urls=" + url);
      try (var _ =
              WaitingPort.start(
                  ListenAddress.of(config.listeners()),
                  Optional.empty(),
                  () -> NotReadyReason.parse("", reason),
                  (_, _) -> {});
          var http = HttpClient.newHttpClient()) {
        var request = HttpRequest.newBuilder(URI.create(url + "/health")).build();

        var body = JsonParser.parseString(http.send(request, BodyHandlers.ofString()).body());

        assertThat(body.getAsJsonObject().get("reason").getAsString())
            .isEqualTo("WAITS FOR " + reason);
        assertThat(body.getAsJsonObject().get("code").getAsString())
            .isEqualTo("import_needs_members");
      }
    }
  }
}
