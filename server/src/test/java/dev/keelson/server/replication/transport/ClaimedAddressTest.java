package dev.keelson.server.replication.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.peer.FrameKind;
import dev.keelson.api.peer.Hello;
import dev.keelson.api.peer.Refusal;
import dev.keelson.raft.Message;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Member 1 hears a caller claim an address that is not on record. */
@Tag("TL-member")
class ClaimedAddressTest {
  private final TestCluster cluster = new TestCluster();
  private final List<String> expulsions = new CopyOnWriteArrayList<>();
  private volatile boolean isLeaderless;
  private NettyPeerTransport one;

  @BeforeEach
  void startOne() throws IOException {
    one = cluster.start(1, new Listener());
    cluster.join(2, cluster.reservePort());
  }

  @AfterEach
  void closeAll() {
    cluster.close();
  }

  private static Hello claim(long id, int port) {
    return RawPeer.hello(id, 1)
        .setMembersVersion(99)
        .addPeerUrls("http://127.0.0.1:" + port)
        .build();
  }

  private FrameKind answerTo(Hello hello) throws IOException {
    try (var caller = new RawPeer(one.boundAddresses().getFirst().getPort())) {
      caller.send(FrameKind.HELLO, hello);
      return caller.readKind();
    }
  }

  @Test
  void unknownCallerIsAdmittedOnlyWithoutALeader() throws IOException {
    var hello = claim(7, cluster.reservePort());
    assertThat(answerTo(hello)).isEqualTo(FrameKind.REFUSAL);

    isLeaderless = true;
    assertThat(answerTo(hello)).isEqualTo(FrameKind.WELCOME);
    await().until(() -> one.stats().size() == 2);

    isLeaderless = false;
    await().until(() -> one.stats().size() == 1);
  }

  @Test
  void moveIsFollowedOnlyWithoutALeader() throws IOException {
    try (var claimed = new FaultyLink(cluster.reservePort());
        var recorded = new FaultyLink(cluster.reservePort())) {
      cluster.join(2, recorded.port());
      answerTo(claim(2, claimed.port()));
      int before = recorded.accepted.get();
      await().until(() -> recorded.accepted.get() > before + 3);
      assertThat(claimed.accepted.get()).isZero();

      isLeaderless = true;
      await().until(() -> claimed.accepted.get() > 0);
    }
  }

  @Test
  void moveFromTlsToPlainTextIsNeverFollowed() {
    cluster.join(2, List.of("https://127.0.0.1:" + cluster.reservePort()));
    var plain = claim(2, cluster.reservePort());
    var secure = plain.toBuilder().setPeerUrls(0, "https://127.0.0.1:" + cluster.reservePort());

    assertThat(Handshake.hasMoved(plain, cluster.members.get())).isFalse();
    assertThat(Handshake.hasMoved(secure.build(), cluster.members.get())).isTrue();
  }

  @Test
  void claimedAddressCannotExpelAMember() throws IOException {
    isLeaderless = true;
    try (var claimed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      claimed.setSoTimeout(60_000);
      answerTo(claim(7, claimed.getLocalPort()));
      var removed = Refusal.newBuilder().setReason(Refusal.Reason.REMOVED).build();
      // The second connection shows that the first refusal was handled.
      for (int connection = 0; connection < 2; connection++) {
        try (var socket = claimed.accept()) {
          socket.getOutputStream().write(RawPeer.frame(FrameKind.REFUSAL, removed));
          socket.getInputStream().readAllBytes();
        }
      }
    }
    assertThat(expulsions).isEmpty();
  }

  private final class Listener implements PeerListener {
    @Override
    public void onMessage(Message message) {}

    @Override
    public void onConnected(long peer) {}

    @Override
    public void onDisconnected(long peer) {}

    @Override
    public boolean mayKnowMore(long peer, long membersVersion) {
      return isLeaderless;
    }

    @Override
    public void onExpelled(long peer, List<String> peerUrls, boolean replaced, String detail) {
      expulsions.add(detail);
    }
  }
}
