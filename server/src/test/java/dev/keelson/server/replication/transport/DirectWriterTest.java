package dev.keelson.server.replication.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.Message;
import dev.keelson.raft.Proposal;
import dev.keelson.testing.Seeds;
import dev.keelson.tls.CertificateAuthority;
import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.CertificateProfile;
import dev.keelson.tls.KeyKind;
import dev.keelson.tls.TlsContexts;
import dev.keelson.tls.TlsSettings;
import io.netty.channel.epoll.Epoll;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The test's thread sends while event loops are blocked. */
@Tag("safety")
@ParameterizedClass
@EnumSource(DirectWriterTest.Link.class)
class DirectWriterTest {
  private static final int MAX_MESSAGES = 20_000;

  private final TestCluster cluster = new TestCluster();
  private final RecordingListener atOne = new RecordingListener();
  private final RecordingListener atTwo = new RecordingListener();
  private final CompletableFuture<Void> resume = new CompletableFuture<>();
  private NettyPeerTransport one;
  private NettyPeerTransport two;
  private final Link link;
  @TempDir private Path directory;

  enum Link {
    PLAINTEXT,
    BORINGSSL,
    JDK_TLS
  }

  DirectWriterTest(Link link) {
    this.link = link;
  }

  @BeforeEach
  void connect() throws Exception {
    assumeTrue(Epoll.isAvailable());
    if (link == Link.PLAINTEXT) {
      one = cluster.start(1, atOne);
      two = cluster.start(2, atTwo);
    } else {
      var tls = selfSigned(link == Link.JDK_TLS ? KeyKind.ED25519 : KeyKind.EC);
      one = cluster.start(1, tls, atOne);
      two = cluster.start(2, tls, atTwo);
    }
    await()
        .until(() -> atOne.events.contains("connected 2") && atTwo.events.contains("connected 1"));
    // The handshakes have ended once both loops run their next task.
    for (var transport : List.of(one, two)) {
      CompletableFuture.runAsync(() -> {}, transport::onEventLoop).join();
    }
  }

  private TlsContexts selfSigned(KeyKind key) throws Exception {
    var day = Duration.ofDays(1);
    var ca = CertificateAuthority.create("ca", Instant.now(), day);
    var files = new CertificateFiles(directory.resolve("m.crt"), directory.resolve("m.key"));
    ca.issue(CertificateProfile.member("m", List.of("127.0.0.1"), Instant.now(), day).with(key))
        .write(files);
    CertificateAuthority.writeBundle(directory.resolve("ca.crt"), List.of(ca));
    return TlsContexts.open(
        new TlsSettings(
            Optional.of(files),
            Optional.empty(),
            Optional.of(directory.resolve("ca.crt")),
            true,
            Optional.empty(),
            new TlsSettings.Allowed(List.of(), List.of(), false),
            TlsSettings.Protocols.DEFAULT),
        List.of());
  }

  @AfterEach
  void closeAll() {
    resume.complete(null);
    cluster.close();
  }

  @Test
  void acknowledgementLeavesWithoutTheEventLoop() {
    block(one);
    var accepted = new Message.AppendAccepted(1, 2, 5, 7);

    send(accepted);

    assertThat(queuedBytes()).isZero();
    await().untilAsserted(() -> assertThat(atTwo.messages).containsExactly(accepted));
  }

  @Test
  void controlMessagesStayInOrderWhileDataArrivesOnTheirConnection() {
    var sent = new ArrayList<Message>();
    for (int round = 0; round < 2_000; round++) {
      two.send(new Message.TimeoutNow(2, 1, round + 1));
      two.flush();
      sent.add(new Message.Heartbeat(1, 2, 5, 7, round));
      send(sent.getLast());
    }

    await().until(() -> atTwo.messages.size() == 2_000 && atOne.messages.size() == 2_000);
    assertThat(atTwo.messages).isEqualTo(sent);
  }

  @Test
  void framesStayWholeAndInOrderWhenTheSocketIsFull() {
    block(one);
    block(two);
    var sent = new ArrayList<Message>();
    while (queuedBytes() < 50_000 && sent.size() < MAX_MESSAGES) {
      sent.add(proposal(sent.size()));
      send(sent.getLast());
    }
    assertThat(sent).hasSizeLessThan(MAX_MESSAGES);

    resume.complete(null);
    for (int i = 0; i < 50; i++) {
      sent.add(proposal(sent.size()));
      send(sent.getLast());
    }

    await().until(() -> atTwo.messages.size() == sent.size());
    assertThat(atTwo.messages).isEqualTo(sent);
    assertThat(atOne.events).containsExactly("connected 2");
  }

  static LongStream seeds() {
    return Seeds.of(DirectWriterTest.class, 1);
  }

  /** Large frames and pings go through the event loop, at the same time as direct writes. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void directWritesInterleaveWithThoseOfTheEventLoop(long seed) {
    var random = new Random(seed);
    var sent = new ArrayList<Message>();
    for (int round = 0; round < 30; round++) {
      for (int i = 0; i < 40; i++) {
        int bytes = random.nextInt(10) == 0 ? random.nextInt(20_000) : random.nextInt(200);
        sent.add(proposal(sent.size(), bytes));
        send(sent.getLast());
      }
      await()
          .pollInterval(Duration.ofMillis(1))
          .pollDelay(Duration.ZERO)
          .until(() -> atTwo.messages.size() == sent.size());
    }

    assertThat(atTwo.messages).isEqualTo(sent);
    assertThat(atOne.events).containsExactly("connected 2");
  }

  @Test
  void writeToAClosedPeerEndsTheConnection() {
    block(one);
    two.close();
    for (int i = 0; i < 3; i++) {
      send(proposal(i));
    }

    resume.complete(null);

    await().until(() -> atOne.events.contains("disconnected 2"));
  }

  private void block(NettyPeerTransport transport) {
    var blocked = new CompletableFuture<Void>();
    transport.onEventLoop(
        () -> {
          blocked.complete(null);
          resume.join();
        });
    blocked.join();
  }

  private void send(Message message) {
    one.send(message);
    one.flush();
  }

  private long queuedBytes() {
    return one.stats().getFirst().queuedBytes();
  }

  private static Message proposal(int number) {
    return proposal(number, 7_001);
  }

  private static Message proposal(int number, int bytes) {
    var payload = new byte[bytes];
    Arrays.fill(payload, (byte) number);
    return new Message.ForwardProposals(
        1, 2, 5, List.of(new Proposal(number, true, Bytes.wrap(payload))));
  }
}
