package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.server.EtcdFlags;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.StartException;
import dev.keelson.server.TestClient;
import dev.keelson.server.support.CloseStack;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members start at the unusual addresses that etcd accepts. */
@Tag("full")
@Timeout(600)
class EtcdAddressesScenarioTest {
  @TempDir private Path directory;
  private String scheme = "unix";

  @Test
  void aMemberStartsOnPortZeroWithMetricsAndHttpOnUnixSockets() throws Exception {
    String any = "http://127.0.0.1:0";
    try (var flags = new EtcdFlags();
        var server =
            flags.start(
                "a name/with slash",
                directory.resolve("data"),
                "--listen-client-urls=" + any,
                "--advertise-client-urls=" + any,
                "--listen-peer-urls=" + any,
                "--initial-advertise-peer-urls=" + any,
                "--initial-cluster=a name/with slash=" + any + ",",
                "--listen-metrics-urls=unix:" + directory.resolve("metrics"),
                "--listen-client-http-urls=unix://" + directory.resolve("http"))) {
      assertThat(server.awaitPublished()).isTrue();
      assertThat(directory.resolve("metrics")).exists();
      assertThat(directory.resolve("http")).exists();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"unix", "unixs"})
  void threeMembersReplicateOverUnixSocketsAndRecognizeALostDisk(String kind) throws Exception {
    scheme = kind;
    try (var stack = new CloseStack();
        var a = new EtcdFlags();
        var b = new EtcdFlags();
        var c = new EtcdFlags();
        var writer = new TestClient(a.clientPort());
        var reader = new TestClient(c.clientPort())) {
      stack.add(start(a, "a", "a"));
      stack.add(start(b, "b", "b"));
      try (var third = start(c, "c", "c")) {
        assertThat(third.awaitPublished()).isTrue();
        var _ = writer.put("k", "first");
        assertThat(reader.get("k")).isEqualTo("first");
      }

      assertThatThrownBy(() -> start(c, "c", "empty").close())
          .hasMessageContaining("has already been bootstrapped");

      stack.add(start(c, "c", "c"));
      var _ = writer.put("k", "second");
      assertThat(reader.get("k")).isEqualTo("second");
    }
  }

  private KeelsonServer start(EtcdFlags flags, String name, String data) throws StartException {
    return flags.start(
        name,
        directory.resolve(data),
        "--rejoin=false",
        "--peer-auto-tls=" + scheme.equals("unixs"),
        "--listen-peer-urls=" + url(name),
        "--initial-advertise-peer-urls=" + url(name),
        "--initial-cluster=a=%s,b=%s,c=%s".formatted(url("a"), url("b"), url("c")));
  }

  private String url(String name) {
    return scheme + "://" + directory.resolve(name + ":1");
  }
}
