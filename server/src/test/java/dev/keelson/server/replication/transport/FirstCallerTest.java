package dev.keelson.server.replication.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.peer.FrameKind;
import dev.keelson.api.peer.Hello;
import dev.keelson.api.peer.Refusal;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.server.replication.transport.TransportConfig.Timing;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FirstCallerTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  @Test
  @Tag("MB-bootstrap")
  void callerWithoutUrlsDoesNotEndTheWait() throws IOException {
    try (var port = ReservedPort.any();
        var executor = Executors.newSingleThreadExecutor()) {
      var config = TestCluster.config(port.number());
      var claimed = executor.submit(() -> FirstCaller.await(config, FirstCaller.ANY_CLUSTER, LONG));

      call(port, RawPeer.hello(2, 1).clearPeerUrls());
      await().atMost(LONG).ignoreExceptions().until(() -> claimed.isDone() || callWithUrl(port));

      assertThat(claimed).succeedsWithin(LONG).isEqualTo(List.of("http://c:2380"));
    }
  }

  /** A rejected peer must call in time, because its peer may restart without data. */
  @Test
  @Tag("MB-bootstrap")
  void rejectedPeerCallsAsOftenAsForAPeerThatIsDown() throws IOException {
    var quick = Duration.ofMillis(1);
    var timing = new Timing(quick, quick, Duration.ofDays(1), LONG, LONG, 1, 1);
    try (var cluster = new TestCluster();
        var peer = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      peer.setSoTimeout((int) LONG.toMillis());
      cluster.join(2, peer.getLocalPort());
      cluster.start(1, TestCluster.config(0, timing), new RecordingListener());

      // Doubling pauses would exceed the timeout after 17 calls.
      for (int call = 0; call < 20; call++) {
        try (var caller = new RawPeer(peer.accept())) {
          caller.read();
          caller.send(
              FrameKind.REFUSAL,
              Refusal.newBuilder().setReason(Refusal.Reason.WRONG_ADDRESSEE).build());
          assertThat(caller.isClosedByPeer()).isTrue();
        }
      }
    }
  }

  private static boolean callWithUrl(ReservedPort port) throws IOException {
    try (var caller = new RawPeer(port.number())) {
      caller.send(FrameKind.HELLO, RawPeer.hello(3, 1).addPeerUrls("http://c:2380").build());
      return caller.isClosedByPeer();
    }
  }

  private static void call(ReservedPort port, Hello.Builder hello) throws IOException {
    try (var caller =
        await()
            .atMost(LONG)
            .ignoreExceptions()
            .until(() -> new RawPeer(port.number()), _ -> true)) {
      caller.send(FrameKind.HELLO, hello.build());
      assertThat(caller.isClosedByPeer()).isTrue();
    }
  }

  /** An event loop that is busy when it is shut down may leave its listener open. */
  @Test
  void peerPortIsFreeForTheMemberAfterwards() throws IOException {
    try (var port = ReservedPort.any()) {
      var config = TransportConfig.defaults(List.of("http://" + port.endpoint()), "3.7.1");

      for (int round = 0; round < 500; round++) {
        assertThat(FirstCaller.await(config, 7, Duration.ZERO)).isEmpty();
      }
    }
  }
}
