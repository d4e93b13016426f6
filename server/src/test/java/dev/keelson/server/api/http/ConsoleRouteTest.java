package dev.keelson.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.HttpPolicy;
import dev.keelson.server.config.ServerConfig;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConsoleRouteTest {
  private static final String TLS =
      "--listen-client-urls=https://127.0.0.1:1 --advertise-client-urls=https://127.0.0.1:1"
          + " --cert-file=c --key-file=k";

  private final ConsoleFiles files = new ConsoleFiles("sample-console/");

  @Test
  void firstPageAllowsOnlyItsImportMapInline() {
    var page = files.get("/ui/", "");

    assertThat(page.contentType()).startsWith("text/html");
    assertThat(page.headers())
        .containsEntry("X-Content-Type-Options", "nosniff")
        .containsEntry("X-Frame-Options", "DENY");
    assertThat(page.headers().get("Content-Security-Policy"))
        .contains(
            "default-src 'self';",
            "script-src 'self' 'sha256-URrTy+Il/Nz0lHojVUx275hWqAWhkSF0VsHbUM4/6Hw='",
            "base-uri 'none'",
            "frame-ancestors 'none'",
            "require-trusted-types-for 'script'")
        .doesNotContain("unsafe");
  }

  @Test
  void unchangedFileIsNotSentAgain() {
    String tag = files.get("/ui/lib/a.js", "").headers().getOrDefault("ETag", "");

    assertThat(files.get("/ui/lib/a.js", "W/" + tag).status()).isEqualTo(304);
    assertThat(files.get("/ui/lib/a.js", "\"old\"").body().toStringUtf8()).contains("const a");
    assertThat(files.get("/ui/", tag).status()).isEqualTo(200);
  }

  @Test
  void redirectIsRelative() {
    assertThat(files.get("/ui", "").headers()).containsEntry("Location", "ui/");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "missing.js",
        "libraries.properties",
        "fonts/",
        "fonts/../index.html",
        "../config/etcd-flags.txt",
        "/config/etcd-flags.txt",
        "..\\\\config\\\\etcd-flags.txt"
      })
  void otherResourcesAreNotServed(String name) {
    assertThat(files.get("/ui/" + name, "").status()).isEqualTo(404);
  }

  @Test
  void binaryFileArrivesUnchanged() {
    var route = new ConsoleRoute(files, HttpPolicy.OPEN, true, () -> false);

    assertThat(get(route, "localhost", false).text).isEqualTo("774f4632fffe0080");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # flags                                  | local | auth  | TLS   | status | reason
          --name=m                                 | true  | false | false | 200 |
          --name=m                                 | false | true  | false | 200 |
          --name=m                                 | false | false | false | 404 | --enable-ui
          TLS                                      | false | false | true  | 404 | keelson ui
          TLS --trusted-ca-file=a --client-cert-auth | false | false | true  | 200 |
          TLS --trusted-ca-file=a --client-cert-auth | false | false | false | 404 | --enable-ui
          --enable-ui                              | false | false | false | 200 |
          --enable-ui=false                        | true  | true  | false | 404 | --enable-ui=false
          --enable-ui --enable-grpc-gateway=false  | true  | true  | false | 404 | grpc-gateway
          """)
  void consoleIsOnOnlyWhereItIsProtected(
      String flags, boolean local, boolean auth, boolean tls, int status, String reason)
      throws ConfigException {
    var policy = ServerConfig.of(flags.replace("TLS", TLS).split(" ")).http();

    var response = get(new ConsoleRoute(files, policy, local, () -> auth), "10.0.0.1:2379", tls);

    assertThat(response.status).isEqualTo(status);
    assertThat(response.text).contains(reason == null ? "" : reason);
  }

  @ParameterizedTest
  @CsvSource({
    "localhost:2379, false, 200",
    "[::1]:2379, false, 200",
    "m1.example:2379, false, 200",
    "proxy.example, false, 200",
    "other.example, true, 200",
    "other.example, false, 421",
    "127.0.0.1.other.example, false, 421"
  })
  void consoleIsServedOnlyUnderNamesOfTheMember(String host, boolean tls, int status)
      throws ConfigException {
    var config =
        ServerConfig.of(
            "--advertise-client-urls=http://M1.example:2379", "--host-whitelist=*,proxy.example");

    assertThat(get(new ConsoleRoute(files, config.http(), true, () -> false), host, tls).status)
        .isEqualTo(status);
  }

  private static Recorded get(ConsoleRoute route, String host, boolean tls) {
    var response = new Recorded();
    route.serve(
        new HttpHead(
            "GET",
            "/ui/fonts/a.woff2",
            Map.of(),
            new DefaultHttpHeaders().set("Host", host),
            new ClientSecurity(tls, Optional.empty()),
            new InetSocketAddress(0)),
        response);
    return response;
  }

  /** Keeps the text of a reply, or the bytes of a file in hexadecimal. */
  private static final class Recorded implements HttpExchange {
    int status;
    String text = "";

    @Override
    public EventLoop loop() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void reply(HttpReply reply) {
      status = reply.status();
      text = reply.body();
    }

    @Override
    public void start(String contentType, Map<String, String> headers) {}

    @Override
    public void send(ByteBuf part) {
      text += ByteBufUtil.hexDump(part);
    }

    @Override
    public void abort() {}

    @Override
    public void finish() {
      status = 200;
    }

    @Override
    public void readOn() {}

    @Override
    public boolean isWritable() {
      return true;
    }
  }
}
