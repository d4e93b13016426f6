package dev.keelson.client;

import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS connections: the servers that the client trusts, and the client's own certificate. */
abstract class TlsContract extends Contract {
  private Certificates ours;
  private Certificates others;

  @BeforeAll
  void make(@TempDir Path first, @TempDir Path second) {
    ours =
        Certificates.in(first)
            .signed("server", "ip:127.0.0.1,dns:localhost")
            .signed("elsewhere", "dns:store.example")
            .signed("service", "dns:service.example");
    others = Certificates.in(second).signed("service", "dns:service.example");
  }

  private TlsFront front(String shows, boolean needsClients) {
    return new TlsFront(ours.server(shows), store().endpoints().get(0), needsClients);
  }

  private static KeelsonClient client(TlsFront front, Tls tls, int timeoutSeconds) {
    return KeelsonClient.builder()
        .endpoints(front.url())
        .tls(tls)
        .callTimeout(ofSeconds(timeoutSeconds))
        .build();
  }

  private static void isServed(TlsFront front, Tls tls, String name) {
    try (var client = client(front, tls, 60)) {
      var collected = Collected.all();
      long before = client.kv().put(name, "0");
      client.watches().publisher(WatchSpec.key(name).fromRevision(before + 1)).subscribe(collected);
      client.kv().put(name, "1");
      assertThat(client.kv().get(name).map(KeyValue::text)).contains("1");
      await()
          .atMost(ofSeconds(60))
          .untilAsserted(() -> assertThat(collected.lines()).containsExactly(name + "=1"));
    }
  }

  /** Nothing of the calls is sent, so that even a change certainly has no effect. */
  private static void areNotServed(TlsFront front, Tls first, Tls second) {
    try (var one = client(front, first, 2);
        var other = client(front, second, 2)) {
      // At once, as each is tried until its time is over.
      var calls =
          Stream.of(one, other)
              .map(client -> client.kv().async())
              .<CompletableFuture<?>>flatMap(kv -> Stream.of(kv.get("a"), kv.put("a", "1")))
              .toList();
      assertThat(calls)
          .allSatisfy(
              call ->
                  assertThatThrownBy(call::join).hasCauseInstanceOf(UnavailableException.class));
    }
  }

  @Test
  void theGivenAuthorityIsTrustedAndNoOther() {
    try (var front = front("server", false)) {
      isServed(front, Tls.trusting(ours.authority()), "trusted");
      areNotServed(front, Tls.trusting(others.authority()), Tls.systemTrust());
    }
  }

  @Test
  void theServersNameMustBeTheOneExpected() {
    try (var front = front("elsewhere", false)) {
      Tls tls = Tls.trusting(ours.authority());
      isServed(front, tls.serverName("store.example"), "named");
      areNotServed(front, tls, tls.serverName("other.example"));
    }
  }

  @Test
  void aClientShowsItsOwnCertificate() {
    try (var front = front("server", true)) {
      Tls tls = Tls.trusting(ours.authority());
      isServed(front, tls.showing(ours.certificate("service"), ours.key("service")), "shown");
      areNotServed(front, tls, tls.showing(others.certificate("service"), others.key("service")));
    }
  }

  @Test
  void keyAndTrustManagersAreUsedAndTheHostIsVerified() {
    Tls tls = ours.withManagers("service", Tls::of);
    try (var front = front("server", true)) {
      isServed(front, tls, "managers");
      areNotServed(front, others.withManagers("service", Tls::of), tls.serverName("other.example"));
    }
  }

  @Test
  void materialThatCannotBeReadIsRefusedAtOnce() {
    try (var front = front("server", false)) {
      var unreadable = Tls.trusting(ours.key("service"));
      assertThatThrownBy(() -> client(front, unreadable, 60))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("service.key");
    }
  }

  @Test
  void newConnectionsUseRotatedCertificates(@TempDir Path directory) throws IOException {
    var files =
        List.of(directory.resolve("ca"), directory.resolve("crt"), directory.resolve("key"));
    copy(others, files);
    var managers = new AtomicReference<>(others.withManagers("service", Tls::of));
    try (var front = front("server", true);
        var ofFiles =
            client(front, Tls.trusting(files.get(0)).showing(files.get(1), files.get(2)), 60);
        var ofManagers = client(front, Tls.rotating(() -> requireNonNull(managers.get())), 60)) {
      for (var client : List.of(ofFiles, ofManagers)) {
        assertThatThrownBy(() -> client.kv().within(ofSeconds(1)).get("a"))
            .isInstanceOf(UnavailableException.class);
      }

      copy(ours, files);
      managers.set(ours.withManagers("service", Tls::of));

      assertThat(ofFiles.kv().get("rotated")).isEmpty();
      assertThat(ofManagers.kv().get("rotated")).isEmpty();
    }
  }

  private static void copy(Certificates from, List<Path> files) throws IOException {
    var sources = List.of(from.authority(), from.certificate("service"), from.key("service"));
    for (int i = 0; i < files.size(); i++) {
      Files.write(files.get(i), Files.readAllBytes(sources.get(i)));
    }
  }
}
