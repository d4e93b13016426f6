package dev.keelson.server.replication.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.peer.FrameKind;
import dev.keelson.raft.Message;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.tls.CertificateAuthority;
import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.CertificateProfile;
import dev.keelson.tls.TlsContexts;
import dev.keelson.tls.TlsException;
import dev.keelson.tls.TlsSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Peers over TLS: only members with a certificate of the cluster's authority talk. */
class SecurePeersTest {
  private static final Duration YEAR = Duration.ofDays(365);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir Path directory;
  private final TestCluster cluster = new TestCluster();
  private final LogLines log = new LogLines();
  private final RecordingListener atOne = new RecordingListener();
  private final RecordingListener atTwo = new RecordingListener();
  private final CertificateAuthority authority =
      CertificateAuthority.create("ca", Instant.now(), YEAR);
  private NettyPeerTransport one;
  private int portOfOne;

  @BeforeEach
  void startOneMember() throws Exception {
    one = cluster.start(1, contexts("one", authority, "127.0.0.1"), atOne);
    portOfOne = one.boundAddresses().getFirst().getPort();
  }

  @AfterEach
  void closeAll() {
    cluster.close();
    log.close();
  }

  /** Of a member whose certificate another authority may have signed. */
  private TlsContexts contexts(String name, CertificateAuthority signer, String host)
      throws TlsException, IOException {
    return contexts(name, signer, host, Optional.empty(), List.of());
  }

  /** Of a member that connects to others with a client's certificate, which names no host. */
  private TlsContexts connectingAs(String user, String name) throws TlsException, IOException {
    var files =
        new CertificateFiles(directory.resolve(user + ".crt"), directory.resolve(user + ".key"));
    authority.issue(CertificateProfile.client(user, Instant.now(), YEAR)).write(files);
    return contexts(name, authority, "127.0.0.1", Optional.of(files), List.of());
  }

  private TlsContexts contexts(
      String name,
      CertificateAuthority signer,
      String host,
      Optional<CertificateFiles> dialling,
      List<String> allowedNames)
      throws TlsException, IOException {
    var files =
        new CertificateFiles(directory.resolve(name + ".crt"), directory.resolve(name + ".key"));
    signer.issue(CertificateProfile.member(name, List.of(host), Instant.now(), YEAR)).write(files);
    var trusted = directory.resolve("ca.crt");
    CertificateAuthority.writeBundle(trusted, List.of(authority));
    return TlsContexts.open(
        new TlsSettings(
            Optional.of(files),
            dialling,
            Optional.of(trusted),
            true,
            Optional.empty(),
            new TlsSettings.Allowed(allowedNames, List.of(), false),
            TlsSettings.Protocols.DEFAULT),
        List.of());
  }

  private void assertConnected(RecordingListener... listeners) {
    for (var listener : listeners) {
      await().until(() -> listener.events.stream().anyMatch(one -> one.startsWith("connected")));
    }
  }

  @Test
  void messagesPass() throws Exception {
    cluster.start(2, contexts("two", authority, "127.0.0.1"), atTwo);
    assertConnected(atOne, atTwo);

    var message = new Message.TimeoutNow(1, 2, 5);
    one.send(message);
    one.flush();

    await().until(() -> atTwo.messages.contains(message));
  }

  @Test
  void callbackPassesTheSameChecks() throws Exception {
    var urls = List.of("https://127.0.0.1:" + cluster.reservePort());
    cluster.join(2, urls);
    var blocked = TestCluster.config(0).withOrigin(new Origin(urls, Optional.empty()));
    var identity = new ServerIdentity(TestCluster.CLUSTER, 2);

    try (var _ =
        cluster.create(
            identity, blocked.withTls(Optional.of(connectingAs("root", "two"))), atTwo)) {
      await().until(() -> !log.containing("the caller cannot be member").isEmpty());
      assertThat(atOne.events).isEmpty();
    }
    cluster.create(
        identity, blocked.withTls(Optional.of(contexts("two", authority, "127.0.0.1"))), atTwo);
    assertConnected(atOne, atTwo);
    var message = new Message.TimeoutNow(1, 2, 5);
    one.send(message);
    one.flush();

    await().until(() -> atTwo.messages.contains(message));
  }

  @Test
  void callbackDoesNotReplaceAnInvalidServerCertificate() throws Exception {
    contexts("caller", authority, "127.0.0.1");
    var valid =
        new CertificateFiles(directory.resolve("caller.crt"), directory.resolve("caller.key"));
    var two =
        cluster.start(
            2, contexts("two", authority, "192.0.2.7", Optional.of(valid), List.of()), atTwo);
    assertConnected(atTwo);

    // The longest pause between two dials is 100 ms.
    long first =
        await().until(() -> two.reportOf(1), Optional::isPresent).orElseThrow().pong().getStamp();
    await()
        .until(
            () ->
                two.reportOf(1).orElseThrow().pong().getStamp() - first
                    > Duration.ofSeconds(1).toNanos());

    assertThat(atOne.events).isEmpty();
  }

  @Test
  void memberOfAnotherAuthorityIsRefusedAndBothSidesSayWhy() throws Exception {
    var other = CertificateAuthority.create("other", Instant.now(), YEAR);
    cluster.start(2, contexts("two", other, "127.0.0.1"), atTwo);

    await().until(() -> !log.containing("peer handshake failed member=1").isEmpty());
    await()
        .until(
            () -> !log.containing("failed to establish TLS with peer member=1 peer=2").isEmpty());
    assertThat(log.containing("failed to establish TLS with peer member=1 peer=2"))
        .singleElement()
        .asString()
        .contains("not signed by a trusted CA; its issuer is 'CN=other'");
    assertThat(atOne.events).isEmpty();
    assertThat(atTwo.events).isEmpty();
  }

  @Test
  void queryLogsEachCauseOfAFailedHandshakeOnce() throws Exception {
    var query = new MemberQuery(Optional.of(contexts("two", authority, "127.0.0.1")));
    String wrongName = "https://localhost:" + portOfOne;
    for (int i = 0; i < 3; i++) {
      assertThat(query.ask(wrongName, TIMEOUT)).isEmpty();
    }

    assertThat(log.containing("failed to establish TLS with peer url=" + wrongName))
        .singleElement()
        .asString()
        .contains("WARN", "valid for 127.0.0.1");
  }

  @Test
  void queryLogsThatThePeerRejectsItsCertificate() throws Exception {
    var other = CertificateAuthority.create("other", Instant.now(), YEAR);
    var query = new MemberQuery(Optional.of(contexts("two", other, "127.0.0.1")));

    // The peer may reset a connection before its alert is read.
    await()
        .untilAsserted(
            () -> {
              assertThat(query.ask("https://127.0.0.1:" + portOfOne, TIMEOUT)).isEmpty();
              assertThat(log.containing("failed to establish TLS with peer url="))
                  .anyMatch(line -> line.contains("the remote side rejected the handshake"));
            });
  }

  @Test
  void memberThatComesFromElsewhereIsRefused() throws Exception {
    cluster.start(2, contexts("two", authority, "10.0.0.2"), atTwo);

    await().until(() -> !log.containing("peer handshake failed member=1").isEmpty());

    assertThat(log.containing("peer handshake failed member=1").getFirst())
        .contains(
            "remote=/127.0.0.1:", "valid for 10.0.0.2, but the connection comes from 127.0.0.1");
    assertThat(atOne.events).isEmpty();
  }

  @Test
  @Tag("TL-member")
  void clientCertificateOfTheSameCaCannotActAsAMember() throws Exception {
    cluster.start(2, connectingAs("alice", "two"), atTwo);

    await().until(() -> !log.containing("the caller cannot be member member-2").isEmpty());

    assertThat(log.containing("the caller cannot be member member-2").getFirst())
        .contains("its certificate is valid for no host, not for 127.0.0.1");
    assertThat(atTwo.events).isEmpty();
  }

  @Test
  @Tag("TL-member")
  void membersMayAllConnectWithSeparateCertificates() throws Exception {
    var atThree = new RecordingListener();
    cluster.start(2, connectingAs("client-two", "two"), atTwo);
    cluster.start(3, connectingAs("client-three", "three"), atThree);

    await()
        .until(
            () -> atTwo.events.contains("connected 3") && atThree.events.contains("connected 2"));
  }

  @Test
  @Tag("TL-member")
  void allowedCommonNameNeedsNoHost() throws Exception {
    var allowed = List.of("two", "client-two");
    cluster.start(
        3,
        contexts("three", authority, "127.0.0.1", Optional.empty(), allowed),
        new RecordingListener());
    cluster.start(2, connectingAs("client-two", "two"), atTwo);

    await().until(() -> atTwo.events.contains("connected 3"));
  }

  /** It would be welcome by its hello. */
  @Test
  void callerWithoutTlsIsNotHeard() throws Exception {
    cluster.join(3, cluster.reservePort());
    try (var stranger = new RawPeer(portOfOne)) {
      stranger.send(FrameKind.HELLO, RawPeer.hello(3, 1).build());
      assertThat(stranger.isClosedByPeer()).isTrue();
    }
    await().until(() -> !log.containing("does not use TLS").isEmpty());
  }

  @Test
  void handshakesThatHangDoNotKeepMembersOut() throws Exception {
    var silent = new ArrayList<Socket>();
    try {
      for (int i = 0; i <= LinkSecurity.MAX_HANDSHAKES; i++) {
        silent.add(new Socket(InetAddress.getLoopbackAddress(), portOfOne));
      }
      cluster.start(2, contexts("two", authority, "127.0.0.1"), atTwo);

      assertConnected(atOne, atTwo);
      assertThat(silent.getFirst().getInputStream().read()).isNegative();
    } finally {
      for (var socket : silent) {
        socket.close();
      }
    }
  }

  /** In a process that goes on, they would keep their sockets for good. */
  @Test
  void handshakesThatHangEndWithTheMember() throws Exception {
    var silent = new ArrayList<Socket>();
    try {
      for (int i = 0; i < LinkSecurity.MAX_HANDSHAKES; i++) {
        silent.add(new Socket(InetAddress.getLoopbackAddress(), portOfOne));
        silent.getLast().setSoTimeout(10_000);
        silent.getLast().getOutputStream().write(new byte[] {22, 3, 1, 2, 0, 1});
      }

      one.close();

      for (var socket : silent) {
        assertThat(isEnded(socket)).isTrue();
      }
    } finally {
      for (var socket : silent) {
        socket.close();
      }
    }
  }

  /** Closed by the other side, or reset. */
  private static boolean isEnded(Socket socket) throws IOException {
    try {
      return socket.getInputStream().read() < 0;
    } catch (SocketException e) {
      return true;
    }
  }
}
