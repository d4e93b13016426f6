package dev.keelson.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.embedded.EmbeddedCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(240)
class EmbeddedOriginTest {
  @Test
  void aForeignWebPageCannotWriteToAnEmbeddedCluster() throws Exception {
    try (var cluster = EmbeddedCluster.start(1);
        var http = HttpClient.newHttpClient()) {
      var put =
          HttpRequest.newBuilder(URI.create("http://" + cluster.endpoint(0) + "/v3/kv/put"))
              .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"YQ==\"}"));
      var ignoringBody = HttpResponse.BodyHandlers.discarding();

      assertThat(http.send(put.build(), ignoringBody).statusCode()).isEqualTo(200);
      put.header("Origin", "https://other.example");
      assertThat(http.send(put.build(), ignoringBody).statusCode()).isEqualTo(403);
    }
  }
}
