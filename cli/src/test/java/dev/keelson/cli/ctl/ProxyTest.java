package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.KeelsonProcess;
import dev.keelson.server.StartException;
import dev.keelson.server.config.ConfigException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Commands reach a member whose name only the proxy knows. They run in a JVM whose hosts file is
 * empty, so that even a command that ignores the proxy sends no DNS query.
 */
@Tag("full")
class ProxyTest {
  private static final String MEMBER = "member.test:4000";

  @TempDir private static Path folder;
  private static ModelMember member;
  private static ConnectProxy proxy;

  @BeforeAll
  static void start() throws IOException, ConfigException, StartException {
    member =
        new ModelMember(folder.resolve("data")).start("--advertise-client-urls=http://" + MEMBER);
    proxy = new ConnectProxy(MEMBER, URI.create(member.endpoint()).getPort());
  }

  @AfterAll
  static void stop() throws IOException {
    proxy.close();
    member.close();
  }

  @BeforeEach
  void forgetRequests() {
    proxy.requests.clear();
  }

  private static Run run(String proxyUrl, String noProxy, String line) throws IOException {
    Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
    List<String> command = KeelsonProcess.command(line.split(" ", -1));
    command.add(1, "-Djdk.net.hosts.file=" + hosts);
    var environment =
        Map.of(
            "HTTPS_PROXY",
            proxyUrl,
            "NO_PROXY",
            noProxy,
            "ETCDCTL_DIAL_TIMEOUT",
            "60s",
            "ETCDCTL_COMMAND_TIMEOUT",
            "60s");
    try (var process = KeelsonProcess.start(folder, environment, command)) {
      return new Run(process.awaitExit(), process.logText());
    }
  }

  private static Run run(String line) throws IOException {
    return run(proxy.address(), "other.test", line);
  }

  @Test
  void etcdctlConnectsThroughTheProxyWithItsCredentials() throws IOException {
    String url = "http://user:p%40ss@" + proxy.address();

    assertThat(run(url, "other.test", "etcdctl put a b --endpoints=" + MEMBER))
        .isEqualTo(new Run(0, "OK\n"));
    assertThat(proxy.requests.getFirst().lines())
        .containsExactly(
            "CONNECT " + MEMBER + " HTTP/1.1",
            "Host: " + MEMBER,
            "Proxy-Authorization: Basic dXNlcjpwQHNz",
            "");
  }

  @Test
  void refusalNamesTheProxy() throws IOException {
    Run run = run("get a --endpoints=member.test:4001 --dial-timeout=3s");

    assertThat(run.said())
        .contains(proxy.address() + " (HTTPS_PROXY): CONNECT was refused with 403 Forbidden");
  }

  @Test
  void doctorBlamesTheProxyForItsRefusal() throws IOException {
    String url = "http://" + ConnectProxy.WRONG_LOGIN + "@" + proxy.address();

    Run run = run(url, "other.test", "doctor --endpoints=" + MEMBER);

    assertThat(run.said())
        .contains("refused with 407", "password in HTTPS_PROXY")
        .doesNotContain("Start the member", ConnectProxy.WRONG_LOGIN);
    assertThat(run.exitCode()).isEqualTo(2);
  }

  @Test
  void loopbackIsReachedDirectly() {
    var environment = Map.of("HTTPS_PROXY", proxy.address(), "ETCDCTL_COMMAND_TIMEOUT", "60s");

    assertThat(Run.of("put a b --dial-timeout=60s --endpoints=" + member.endpoint(), environment))
        .isEqualTo(new Run(0, "OK\n"));
    assertThat(proxy.requests).isEmpty();
  }

  @Test
  void conformanceConnectsThroughTheProxy() throws IOException {
    Run run = run("conformance --cases=82 --endpoints=" + MEMBER);

    assertThat(run.exitCode()).as(run.said()).isZero();
  }

  @Test
  void benchConnectsThroughTheProxy() throws IOException {
    Run run =
        run(
            "bench put --seconds=1 --warmup=0 --rate=10 --clients=1 --conns=1 --timeout=60000"
                + " --endpoints="
                + MEMBER);

    assertThat(run.exitCode()).as(run.said()).isZero();
  }

  @Test
  void doctorReadsHttpPagesThroughTheProxy() throws IOException {
    assertThat(run("doctor --endpoints=" + MEMBER).said())
        .contains("accepts requests from any web origin")
        .doesNotContain("does not serve");
  }
}
