package dev.keelson.cli.pod;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StatusPortTest {
  private static final Pods PODS = new Pods("http://127.0.0.1:238{}");

  /** Envoy refuses HTTP/1.0, adds headers, and may change the encoding. */
  @Test
  void stateIsReadThroughAProxyAndFromAReleasedPod() throws Exception {
    String body = "waiting " + PODS.peerUrl(0) + " data=2 requested=3\n";
    String proxied =
        "HTTP/1.1 503 x\r\nserver: envoy\r\ntransfer-encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n"
            .formatted(body.length(), body);
    for (String response : List.of(proxied, "HTTP/1.0 503 Service Unavailable\r\n\r\n" + body)) {
      try (var server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
        var state =
            CompletableFuture.supplyAsync(() -> StatusPort.ask(PODS, 0, server.getLocalPort()));
        try (var socket = server.accept()) {
          var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
          assertThat(in.lines().takeWhile(line -> !line.isEmpty()).toList())
              .contains("GET /pod HTTP/1.1", "Host: 127.0.0.1:" + server.getLocalPort());
          socket.getOutputStream().write(response.getBytes(UTF_8));
        }
        assertThat(state.get().cluster()).isEqualTo(new Cluster(PODS.fixedId(2), 2));
      }
    }
  }
}
