package dev.keelson.server.api.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.config.ServerConfig;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WaitingPortTest {
  /** Clients retry this status. For a response in HTTP/1.1, grpc-java reports INTERNAL. */
  @Test
  void grpcCallsAreUnavailable() throws Exception {
    try (var reserved = ReservedPort.any();
        var _ = start(reserved, "a reason")) {
      for (int i = 0; i < 20; i++) {
        var channel =
            Grpc.newChannelBuilder(reserved.endpoint(), InsecureChannelCredentials.create())
                .build();
        try {
          var kv = KVGrpc.newBlockingStub(channel);

          assertThatThrownBy(() -> kv.range(RangeRequest.getDefaultInstance()))
              .hasMessageStartingWith("UNAVAILABLE");
        } finally {
          channel.shutdownNow();
        }
      }
    }
  }

  @Test
  void memberNameWithQuotesStaysTextInTheHealthResponse() throws Exception {
    String reason = "the etcd data of a\",\"health\":\"true\\";
    try (var reserved = ReservedPort.any();
        var _ = start(reserved, reason);
        var http = HttpClient.newHttpClient()) {
      var request = HttpRequest.newBuilder(URI.create(reserved.url() + "/health")).build();

      var body = JsonParser.parseString(http.send(request, BodyHandlers.ofString()).body());

      assertThat(body.getAsJsonObject().get("reason").getAsString())
          .isEqualTo("WAITS FOR " + reason);
      assertThat(body.getAsJsonObject().get("code").getAsString())
          .isEqualTo("import_needs_members");
    }
  }

  private static WaitingPort start(ReservedPort port, String reason) throws Exception {
    String url = port.url();
    var config = ServerConfig.of("--listen-client-urls=" + url, "--advertise-client-urls=" + url);
    return WaitingPort.start(
        ListenAddress.of(config.listeners()),
        Optional.empty(),
        () -> NotReadyReason.parse("", reason),
        (_, _) -> {});
  }
}
