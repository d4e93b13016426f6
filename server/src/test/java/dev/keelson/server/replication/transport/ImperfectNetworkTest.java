package dev.keelson.server.replication.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.peer.FrameKind;
import dev.keelson.api.peer.LeaseQuestion;
import dev.keelson.api.peer.LeaseQuestions;
import dev.keelson.api.peer.Ping;
import dev.keelson.api.peer.Welcome;
import dev.keelson.machine.time.Clock;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.Message;
import dev.keelson.server.cluster.PeerUrl;
import dev.keelson.server.cluster.ServerIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Full links, blocked ports and failing name servers. */
@Tag("full")
@Tag("safety")
@SuppressWarnings("NullAway.Init") // each test starts the members that it needs
class ImperfectNetworkTest {
  private static final Message HEARTBEAT = new Message.Heartbeat(1, 2, 3, 4, 5);
  private static final Message RESPONSE = new Message.HeartbeatResponse(2, 1, 3, 5, false);
  private static final Message TIMEOUT_NOW = new Message.TimeoutNow(1, 2, 3);

  private final TestCluster cluster = new TestCluster();
  private final LogLines log = new LogLines();
  private final RecordingListener atOne = new RecordingListener();
  private final RecordingListener atTwo = new RecordingListener();
  private final MemorySink sink = new MemorySink();
  private NettyPeerTransport one;
  private NettyPeerTransport two;

  @AfterEach
  void closeAll() {
    cluster.close();
    log.close();
  }

  @Test
  @Tag("OV-shed")
  void controlTrafficPassesAFullLinkAndTimeoutNowStaysBehindTheEntries() throws IOException {
    one = cluster.start(1, atOne);
    two = cluster.create(identity(2), TestCluster.config(0), atTwo);
    try (var link = new FaultyLink(portOf(two))) {
      cluster.join(2, link.port());
      awaitBothLinks();
      link.holdForward();
      assertControlOvertakesData(link);
    }
  }

  private void assertControlOvertakesData(FaultyLink link) {
    send(one, append(1), TIMEOUT_NOW);
    // Far more than the sockets hold.
    await()
        .until(
            () -> {
              IntStream.range(0, 16).forEach(_ -> send(one, append(2)));
              return atOne.events.contains("overflow 2");
            });
    var questions =
        LeaseQuestions.newBuilder().addQuestions(LeaseQuestion.newBuilder().setId(7)).build();

    send(one, HEARTBEAT);
    one.send(2, questions);
    send(two, RESPONSE);
    long stamp = one.reportOf(2).orElseThrow().pong().getStamp();

    await().until(() -> atTwo.messages.contains(HEARTBEAT) && atOne.messages.contains(RESPONSE));
    await().until(() -> atTwo.leaseQuestions.contains(questions));
    await()
        .until(
            () ->
                one.reportOf(2).orElseThrow().pong().getStamp() - stamp
                    > TimeUnit.MILLISECONDS.toNanos(200));
    assertThat(atTwo.messages).containsExactly(HEARTBEAT);
    link.freeze(false);
    await().until(() -> atTwo.messages.contains(TIMEOUT_NOW));
    assertThat(atTwo.messages).startsWith(HEARTBEAT, append(1), TIMEOUT_NOW);
  }

  @Test
  void peerReportsAFrameThatKeepsArriving() throws IOException {
    two = cluster.start(2, atTwo);
    try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var data = new RawPeer(portOf(two))) {
      cluster.join(1, listener.getLocalPort());
      try (var control = new RawPeer(listener.accept())) {
        control.read();
        data.send(FrameKind.HELLO, RawPeer.hello(1, 2).setProcess(9).build());
        var welcome = Welcome.parseFrom(data.read().body().toArray());
        control.send(FrameKind.WELCOME, welcome.toBuilder().setMember(1).setProcess(9).build());
        assertThat(pong(control, data).getReceiving()).isFalse();

        data.send(Arrays.copyOf(PeerFrames.encode(append(1)), 100));
        await()
            .until(
                () -> {
                  data.send(new byte[1]);
                  return pong(control, data).getReceiving();
                });

        await().until(() -> !pong(control, data).getReceiving());
      }
    }
  }

  private static Ping pong(RawPeer control, RawPeer data) throws IOException {
    control.send(FrameKind.PING, Ping.getDefaultInstance());
    var frame = data.read();
    while (frame.kind() != FrameKind.PONG) {
      frame = data.read();
    }
    return Ping.parseFrom(frame.body().toArray());
  }

  @Test
  void secondProcessWithTheSameIdGetsNoMessages() throws IOException {
    one = cluster.start(1, atOne);
    try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var copy = new RawPeer(portOf(one))) {
      cluster.join(2, listener.getLocalPort());
      try (var original = new RawPeer(listener.accept())) {
        original.read();
        copy.send(FrameKind.HELLO, RawPeer.hello(2, 1).setProcess(8).build());
        var welcome = Welcome.parseFrom(copy.read().body().toArray());
        original.send(FrameKind.WELCOME, welcome.toBuilder().setMember(2).setProcess(9).build());
        await().until(() -> atOne.events.contains("connected 2"));

        send(one, HEARTBEAT);

        await()
            .pollInterval(Duration.ofMillis(1))
            .until(() -> original.readKind() == FrameKind.HEARTBEAT);
      }
    }
  }

  @Test
  void oneDirectionCarriesMessagesAndSnapshotsUntilTheOtherReturns() throws IOException {
    int blocked = cluster.reservePort();
    startWithBlockedTwo("127.0.0.1", blocked, blocked);
    awaitBothLinks();

    send(one, append(1), HEARTBEAT);
    send(two, RESPONSE);
    var snapshot = new MemorySnapshot(5, 100, 3 * SnapshotFrames.CHUNK_BYTES);
    var delivered = new CompletableFuture<String>();
    one.shipSnapshot(2, 9, snapshot, new Outcome(delivered));

    await().until(() -> atTwo.messages.containsAll(List.of(append(1), HEARTBEAT)));
    await().until(() -> atOne.messages.contains(RESPONSE));
    assertThat(delivered.join()).isEqualTo("delivered");
    assertThat(sink.completed).isEqualTo(snapshot.files());
    await().until(() -> problemsOfOne().contains(DialProblem.BLOCKED));
    await().until(() -> log.containing("cannot be dialed member=1 peer=2").size() == 1);
    assertThat(two.stats().getFirst().problems()).isEmpty();

    try (var _ =
        new FaultyLink(
            new ServerSocket(blocked, 50, InetAddress.getLoopbackAddress()), portOf(two))) {
      await().until(() -> problemsOfOne().isEmpty());
      assertThat(atOne.events).as("the callback stays").containsExactly("connected 2");
    }
  }

  @Test
  void processAtTheRecordedUrlReplacesOneThatCalledBack() throws IOException {
    int port = cluster.reservePort();
    startWithBlockedTwo("127.0.0.1", port, port);
    awaitBothLinks();

    try (var listener = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
        var original = new RawPeer(listener.accept())) {
      original.read();
      var welcome =
          Welcome.newBuilder()
              .setProtocolVersion(Handshake.PROTOCOL_VERSION)
              .setClusterId(TestCluster.CLUSTER);
      original.send(FrameKind.WELCOME, welcome.setMember(2).setProcess(8).build());

      await().until(() -> atOne.events.contains("disconnected 2"));
    }
  }

  @Test
  void hostWithSeveralAddressesCallsBackFromThatOfItsUrl() throws IOException {
    int port = cluster.reservePort();
    startWithBlockedTwo("127.0.0.2", port, port);

    awaitBothLinks();
  }

  @Test
  void callbackFromAnotherAddressIsNotUsed() throws IOException {
    int port = cluster.reservePort();
    startWithBlockedTwo("[::1]", port, port); // no connection to an IPv4 peer can come from there

    assertStaysUnconnected();
  }

  @Test
  void processOnAnotherPortDoesNotCallBack() throws IOException {
    startWithBlockedTwo("127.0.0.1", cluster.reservePort(), cluster.reservePort());

    assertStaysUnconnected();
  }

  private void assertStaysUnconnected() {
    await().until(() -> problemsOfOne().contains(DialProblem.BLOCKED));
    assertThat(atOne.events).isEmpty();
    await().until(() -> log.containing("check its peer URL").size() == 1);
  }

  @Test
  void memberDialsFromItsSourceAddress() throws IOException {
    var origin = new Origin(List.of(), Optional.of(InetAddress.getByName("127.0.0.2")));
    try (var listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String url = "http://127.0.0.1:" + listener.getLocalPort();
      PeerSocket.open(
              PeerUrl.parse(url).orElseThrow(), Optional.empty(), origin, Duration.ofMinutes(1))
          .close();
      cluster.start(1, TestCluster.config(0).withOrigin(origin), atOne);
      cluster.join(2, List.of(url));

      for (int connection = 0; connection < 2; connection++) {
        try (var socket = listener.accept()) {
          assertThat(socket.getInetAddress()).isEqualTo(origin.source().orElseThrow());
        }
      }
    }
  }

  @Test
  void nameThatDoesNotResolveAndSlowLookupAreReported() throws IOException {
    var isKnown = new AtomicBoolean();
    var lookupNanos = new AtomicLong();
    two = cluster.create(identity(2), TestCluster.config(0), atTwo);
    cluster.clock = new Shifted(lookupNanos);
    cluster.lookup =
        host -> {
          if (!isKnown.get()) {
            throw new UnknownHostException(host);
          }
          lookupNanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
          return List.of(InetAddress.getLoopbackAddress());
        };
    one = cluster.start(1, atOne);
    cluster.join(2, List.of("http://two.test:" + portOf(two)));

    await().until(() -> problemsOfOne().contains(DialProblem.UNRESOLVED));
    isKnown.set(true);

    await().until(() -> atOne.events.contains("connected 2"));
    assertThat(problemsOfOne()).containsExactly(DialProblem.SLOW_LOOKUP);
    assertThat(log.containing("does not resolve member=1 peer=2")).hasSize(1);
    assertThat(log.containing("slow DNS lookup")).isNotEmpty();
  }

  /** Member 2 listens elsewhere, so that nothing answers at its recorded URL. */
  private void startWithBlockedTwo(String host, int recordedPort, int advertisedPort)
      throws IOException {
    one = cluster.start(1, atOne);
    cluster.join(2, List.of("http://%s:%d".formatted(host, recordedPort)));
    var origin =
        new Origin(List.of("http://%s:%d".formatted(host, advertisedPort)), Optional.empty());
    two = cluster.create(identity(2), TestCluster.config(0).withOrigin(origin), atTwo, sink);
  }

  private void awaitBothLinks() {
    await().until(() -> one.reportOf(2).isPresent() && two.reportOf(1).isPresent());
  }

  private Set<DialProblem> problemsOfOne() {
    return one.stats().stream().findFirst().map(PeerStats::problems).orElse(Set.of());
  }

  private static ServerIdentity identity(long id) {
    return new ServerIdentity(TestCluster.CLUSTER, id);
  }

  private static int portOf(NettyPeerTransport transport) {
    return transport.boundAddresses().getFirst().getPort();
  }

  private static void send(NettyPeerTransport from, Message... messages) {
    List.of(messages).forEach(from::send);
    from.flush();
  }

  private static Message append(long index) {
    var entry = new Entry(3, index + 1, EntryType.COMMAND, Bytes.wrap(new byte[256 << 10]));
    return new Message.AppendRequest(1, 2, 3, new LogPosition(3, index), List.of(entry), index);
  }

  private record Outcome(CompletableFuture<String> result) implements TransferListener {
    @Override
    public void delivered() {
      result.complete("delivered");
    }

    @Override
    public void failed(String reason) {
      result.complete(reason);
    }
  }

  private record Shifted(AtomicLong nanos) implements Clock {
    @Override
    public long nanoTime() {
      return System.nanoTime() + nanos.get();
    }
  }
}
