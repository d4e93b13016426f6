package dev.keelson.client.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.keelson.client.Contract;
import dev.keelson.client.CuttingProxy;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyValue;
import dev.keelson.client.LeasedKey;
import dev.keelson.client.cache.Cache;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import io.grpc.StatusRuntimeException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Service discovery, observed through real calls. */
@Tag("safety")
abstract class ResolverContract extends Contract {
  private static final Duration LONG = ofMinutes(10);

  private final List<ManagedChannel> channels = new ArrayList<>();
  private NamedServer a;
  private NamedServer b;

  @BeforeAll
  void startServers() throws IOException {
    a = new NamedServer("a");
    b = new NamedServer("b");
  }

  @AfterEach
  void closeChannels() {
    channels.forEach(ManagedChannel::shutdownNow);
    channels.clear();
  }

  @AfterAll
  void stopServers() {
    Stream.of(a, b).filter(server -> server != null).forEach(NamedServer::close);
  }

  private ManagedChannel channel(KeelsonClient through, String target) {
    var resolvers = new NameResolverRegistry();
    resolvers.register(new KeelsonNameResolverProvider(through));
    var channel =
        Grpc.newChannelBuilder(target, InsecureChannelCredentials.create(), resolvers)
            .defaultLoadBalancingPolicy("round_robin")
            .build();
    channels.add(channel);
    return channel;
  }

  private static List<String> fourCalls(ManagedChannel channel) {
    return Stream.generate(() -> NamedServer.call(channel)).limit(4).sorted().toList();
  }

  private static void awaitCalls(ManagedChannel channel, String... names) {
    await()
        .atMost(ofMinutes(2))
        .pollInterval(ofMillis(5))
        .ignoreException(StatusRuntimeException.class)
        .until(() -> fourCalls(channel), List.of(names)::equals);
  }

  @Test
  void callsAlternateBetweenTheRegisteredServers() {
    var channel = channel(client, "keelson:///services/web");
    assertThatThrownBy(() -> NamedServer.call(channel))
        .hasMessage("UNAVAILABLE: no usable address is registered for services/web");

    LeasedKey first = GrpcEndpoints.register(client, "services/web", a.address(), LONG);
    GrpcEndpoints.register(client, "services/web2", b.address(), LONG);
    awaitCalls(channel, "a", "a", "a", "a");
    GrpcEndpoints.register(client, "services/web", b.address(), LONG);
    awaitCalls(channel, "a", "a", "b", "b");
    first.close();
    awaitCalls(channel, "b", "b", "b", "b");
    assertThat(channel.authority()).isEqualTo("web");
    assertThat(client.kv().get("services/web/" + b.address()).map(KeyValue::text))
        .contains("{\"Op\":0,\"Addr\":\"" + b.address() + "\",\"Metadata\":null}");
  }

  @Test
  void malformedValuesAreLoggedAndIgnored() {
    var malformed =
        List.of(
            "",
            "{",
            "[]",
            "null",
            "{}",
            "{\"Addr\":[]}",
            "{\"Addr\":\"localhost\"}",
            "{\"Addr\":\"localhost:65536\"}",
            "[".repeat(100_000));
    for (int i = 0; i < malformed.size(); i++) {
      client.kv().put("web/bad" + i, malformed.get(i));
    }
    String byName = a.address().replace("127.0.0.1", "localhost");
    client.kv().put("web/good", "{\"addr\":\"" + byName + "\",\"Metadata\":{\"x\":1}}");
    var logged = new CopyOnWriteArrayList<String>();
    Logger log = Logger.getLogger(Cache.class.getName());
    log.setFilter(line -> !logged.add(String.valueOf(line.getParameters()[0])));
    try {
      awaitCalls(channel(client, "keelson:///web"), "a", "a", "a", "a");
    } finally {
      log.setFilter(null);
    }

    assertThat(logged).hasSameSizeAs(malformed).allMatch(key -> key.contains("web/bad"));
  }

  @Test
  @Tag("full")
  void channelStartsDuringAnOutageAndKeepsItsAddressesInTheNext() {
    GrpcEndpoints.register(root(), "outage", a.address(), LONG);
    LeasedKey second = GrpcEndpoints.register(root(), "outage", b.address(), LONG);
    try (var proxy = new CuttingProxy(store().endpoints().get(0));
        var cutOff = KeelsonClient.connect(proxy.endpoint())) {
      proxy.refuse(true);
      var channel = channel(cutOff.within(ofMillis(300)), "keelson:///outage");
      assertThatThrownBy(() -> NamedServer.call(channel))
          .hasMessageStartingWith("UNAVAILABLE: failed to resolve outage");
      proxy.refuse(false);
      awaitCalls(channel, "a", "a", "b", "b");

      proxy.refuse(true);
      second.close();
      assertThat(fourCalls(channel)).containsExactly("a", "a", "b", "b");
      proxy.refuse(false);
      awaitCalls(channel, "a", "a", "a", "a");
    }
  }

  @Test
  @Tag("full")
  void serverRegistersAgainAfterItsLeaseHasExpired() {
    try (var proxy = new CuttingProxy(store().endpoints().get(0));
        var cutOff = KeelsonClient.connect(proxy.endpoint())) {
      var channel = channel(root(), "keelson:///expiry");
      GrpcEndpoints.register(root(), "expiry", a.address(), LONG);
      GrpcEndpoints.register(cutOff, "expiry", b.address(), Duration.ofSeconds(2));
      awaitCalls(channel, "a", "a", "b", "b");

      proxy.refuse(true);
      awaitCalls(channel, "a", "a", "a", "a");
      proxy.refuse(false);
      awaitCalls(channel, "a", "a", "b", "b");
    }
  }

  @Test
  void invalidTargetsAndAddressesAreRejected() {
    for (String target : List.of("keelson://web", "keelson://host/web", "keelson:///")) {
      assertThatThrownBy(() -> channel(client, target)).hasMessageContaining("keelson:///SERVICE");
    }
    for (String address : List.of("localhost", ":80", "localhost:0", "::1:80")) {
      assertThatThrownBy(() -> GrpcEndpoints.register(client, "web", address, LONG))
          .hasMessageContaining("use host:port");
    }
    try (var key = GrpcEndpoints.register(client, "web", "[::1]:80", LONG)) {
      assertThat(client.kv().get(key.key()).orElseThrow().text()).contains("\"[::1]:80\"");
    }
  }

  @Test
  @Tag("full")
  void goAndJavaFindEachOthersServers() throws IOException, InterruptedException {
    var go =
        Stream.of(("/usr/local/go/bin:" + System.getenv("PATH")).split(":", -1))
            .map(bin -> Path.of(bin, "go"))
            .filter(Files::isExecutable)
            .map(Path::toString)
            .findFirst();
    assumeTrue(go.isPresent(), "needs Go");
    assumeTrue(inGoModule(go.get(), "list", "-m").waitFor() == 0, "needs a newer version of Go");
    GrpcEndpoints.register(root(), "from/java", a.address(), LONG);

    String endpoint = store().endpoints().get(0);
    Process program =
        inGoModule(go.get(), "run", ".", endpoint, "from/go", b.address(), "from/java");

    assertThat(new String(program.getInputStream().readAllBytes(), UTF_8)).endsWith("called a\n");
    assertThat(NamedServer.call(channel(root(), "keelson:///from/go"))).isEqualTo("b");
  }

  private static Process inGoModule(String... command) throws IOException {
    var builder = new ProcessBuilder(command).directory(new File("src/test/go/naming"));
    builder.environment().put("CGO_ENABLED", "0");
    return builder.redirectErrorStream(true).start();
  }
}
