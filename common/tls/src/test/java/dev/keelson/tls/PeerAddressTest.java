package dev.keelson.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A peer's certificate may match any name of the address that the peer connects from. */
class PeerAddressTest {
  @TempDir private Path directory;

  private static CallerLookups patient() {
    return new CallerLookups(Duration.ofMinutes(5), System::nanoTime);
  }

  private void check(String certified, String remote) throws Exception {
    var hosts =
        Files.writeString(
            directory.resolve("hosts"),
            """
            10.0.0.1 a a.store.test # c.comment.test
            10.0.0.2\tm-0.clients.ns.svc
            10.0.0.2 m-0.sub.Peers.ns.svc.
            ::1 six.store.test
            """);
    var system = new MachineLookup(hosts, Optional.empty());
    var reverseOnly =
        new HostLookup() {
          @Override
          public Stream<String> namesOf(byte[] address) {
            return system.namesOf(address);
          }

          @Override
          public List<byte[]> addressesOf(String name) {
            return List.of();
          }
        };
    var leaf = Draft.leaf("EC-256").with(Draft.NAMES, false, Draft.names("DNS:" + certified));
    new CertificateRules(
            List.of(), new TlsSettings.Allowed(List.of(), List.of(), false), reverseOnly, patient())
        .checkCaller(ParsedCertificate.of(leaf.selfSigned()), remote);
  }

  @Test
  void everyNameInTheHostsFileCounts() throws Exception {
    check("*.store.test", "10.0.0.1");
    check("*.store.test", "0:0:0:0:0:0:0:1");
    check("*.peers.ns.svc", "10.0.0.2");

    for (String other : List.of("*.peers.ns.svc", "*.comment.test", "*.tore.test", "store.test")) {
      assertThatThrownBy(() -> check(other, "10.0.0.1"))
          .hasMessageEndingWith("the connection comes from 10.0.0.1");
    }
  }

  @Test
  void nameThatResolvesToTheCallerNeedsNoReverseLookup() throws Exception {
    var reversed = new ArrayList<byte[]>();
    var lookup =
        new HostLookup() {
          @Override
          public Stream<String> namesOf(byte[] address) {
            reversed.add(address);
            return Stream.empty();
          }

          @Override
          public List<byte[]> addressesOf(String name) {
            return List.of(new byte[] {10, 0, 0, 1});
          }
        };
    var leaf = Draft.leaf("EC-256").with(Draft.NAMES, false, Draft.names("DNS:m1.store.test"));

    new CertificateRules(
            List.of(), new TlsSettings.Allowed(List.of(), List.of(), false), lookup, patient())
        .checkCaller(ParsedCertificate.of(leaf.selfSigned()), "10.0.0.1");

    assertThat(reversed).isEmpty();
  }

  @Test
  void newAddressRecordCountsWhileAReverseLookupHangs() throws Exception {
    var addresses = new CopyOnWriteArrayList<byte[]>();
    var reverse = new CompletableFuture<Stream<String>>();
    var isReversing = new CompletableFuture<Thread>();
    var lookup =
        new HostLookup() {
          @Override
          public Stream<String> namesOf(byte[] address) {
            isReversing.complete(Thread.currentThread());
            return reverse.join();
          }

          @Override
          public List<byte[]> addressesOf(String name) {
            return addresses;
          }
        };
    var leaf =
        ParsedCertificate.of(
            Draft.leaf("EC-256")
                .with(Draft.NAMES, false, Draft.names("DNS:m1.store.test"))
                .selfSigned());
    var rules =
        new CertificateRules(
            List.of(), new TlsSettings.Allowed(List.of(), List.of(), false), lookup, patient());
    var early =
        new FutureTask<>(
            () -> {
              rules.checkCaller(leaf, "10.0.0.1");
              return true;
            });
    new Thread(early, "early-caller").start();
    isReversing.join();

    addresses.add(new byte[] {10, 0, 0, 1});
    rules.checkCaller(leaf, "10.0.0.1");

    reverse.complete(Stream.empty());
    assertThatThrownBy(early::get).hasMessageEndingWith("the connection comes from 10.0.0.1");
  }

  @Test
  void everyPointerRecordCounts() throws Exception {
    try (var dns = new DatagramSocket(0, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
      var server = new FutureTask<>(() -> respond(dns, "first", "second"));
      new Thread(server, "dns-test-server").start();

      var names =
          MachineLookup.pointerRecords(
              new byte[] {10, 0, 0, 2}, "dns://127.0.0.1:" + dns.getLocalPort());

      assertThat(names).containsExactly("first.", "second.");
      assertThat(server.get()).contains("\0012\0010\0010\00210\007in-addr\004arpa");
    }
  }

  /** Responds to one query with PTR records, and returns the query. */
  private static String respond(DatagramSocket dns, String... names) throws Exception {
    var query = new DatagramPacket(new byte[512], 512);
    dns.receive(query);
    var response = ByteBuffer.allocate(512).put(query.getData(), 0, query.getLength());
    response.putShort(2, (short) 0x8180).putShort(6, (short) names.length);
    for (String name : names) {
      response.putShort((short) 0xc00c).putShort((short) 12).putShort((short) 1).putInt(60);
      response.putShort((short) (name.length() + 2)).put((byte) name.length());
      response.put(name.getBytes(US_ASCII)).put((byte) 0);
    }
    dns.send(new DatagramPacket(response.array(), response.position(), query.getSocketAddress()));
    return new String(query.getData(), 0, query.getLength(), US_ASCII);
  }
}
