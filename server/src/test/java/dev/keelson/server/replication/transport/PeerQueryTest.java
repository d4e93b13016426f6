package dev.keelson.server.replication.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.peer.FrameKind;
import dev.keelson.api.peer.LeaseAnswers;
import dev.keelson.api.peer.PeerQuery;
import dev.keelson.api.peer.PeerQuery.Topic;
import dev.keelson.api.peer.Welcome;
import dev.keelson.raft.Message;
import dev.keelson.server.replication.PeerSurvey;
import dev.keelson.server.replication.PeerSurvey.Reply;
import dev.keelson.server.replication.PeerSurvey.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PeerQueryTest {
  private static final ByteString QUESTION = ByteString.copyFromUtf8("question");

  private final TestCluster cluster = new TestCluster();
  private final Map<Long, PeerSurvey> surveys = new ConcurrentHashMap<>();
  private final List<Runnable> timeouts = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    cluster.close();
  }

  private PeerSurvey survey(long id) {
    return Objects.requireNonNull(surveys.get(id));
  }

  private NettyPeerTransport start(long id) throws IOException {
    var transport = cluster.start(id, new Listener(id));
    surveys.put(id, new PeerSurvey(id, cluster.members::get, transport, timeouts::add));
    return transport;
  }

  private static void awaitConnected(NettyPeerTransport transport, long peer) {
    await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(Duration.ofMinutes(1))
        .until(() -> transport.isConnected(peer, Duration.ZERO));
  }

  private List<Reply> ask(Topic topic) throws Exception {
    return survey(1).askOthers(topic, QUESTION).get(1, TimeUnit.MINUTES);
  }

  @Test
  void everyOtherMemberHasOneReply() throws Exception {
    var first = start(1);
    awaitConnected(start(2), 1);
    awaitConnected(first, 2);
    cluster.join(3, cluster.reservePort());
    survey(2).serve(Topic.CLIENTS, Runnable::run, request -> request.substring(0, 5));
    survey(2).serve(Topic.LEASES, Runnable::run, _ -> ByteString.copyFrom(new byte[2 << 20]));
    survey(2)
        .serve(
            Topic.WATCHERS,
            _ -> {
              throw new RejectedExecutionException();
            },
            request -> request);

    assertThat(ask(Topic.CLIENTS))
        .extracting(reply -> reply.member().id(), Reply::status, r -> r.body().toStringUtf8())
        .containsExactly(tuple(2L, Status.ANSWERED, "quest"), tuple(3L, Status.UNREACHABLE, ""));
    assertThat(ask(Topic.CLUSTER).getFirst().problem()).contains("does not support");
    assertThat(ask(Topic.LEASES).getFirst().problem()).contains("exceeds 1 MiB");
    assertThat(ask(Topic.WATCHERS).getFirst().problem()).contains("busy");
  }

  @Test
  void aSilentMemberTimesOut() throws Exception {
    var first = start(1);
    start(2);
    awaitConnected(first, 2);
    survey(2).serve(Topic.CLIENTS, _ -> {}, request -> request);

    var replies = survey(1).askOthers(Topic.CLIENTS, QUESTION);
    assertThat(replies).isNotDone();
    timeouts.forEach(Runnable::run);

    assertThat(replies.get()).extracting(Reply::status).containsExactly(Status.TIMED_OUT);
  }

  @Test
  void anOlderReleaseIsNeverSentAQuery() throws Exception {
    var first = start(1);
    try (var port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      cluster.join(2, port.getLocalPort());
      try (var older = new RawPeer(port.accept())) {
        assertThat(older.readKind()).isEqualTo(FrameKind.HELLO);
        older.send(
            FrameKind.WELCOME,
            Welcome.newBuilder()
                .setProtocolVersion(Handshake.PROTOCOL_VERSION)
                .setClusterId(TestCluster.CLUSTER)
                .setMember(2)
                .build());
        awaitConnected(first, 2);

        assertThat(ask(Topic.CLIENTS)).extracting(Reply::status).containsExactly(Status.OLDER);
        first.sendQuery(2, PeerQuery.newBuilder().setResponse(QUESTION).build());
        first.send(2, LeaseAnswers.getDefaultInstance());

        for (var kind = older.readKind();
            kind != FrameKind.LEASE_ANSWERS;
            kind = older.readKind()) {
          assertThat(kind).isEqualTo(FrameKind.PING);
        }
      }
    }
  }

  private final class Listener implements PeerListener {
    private final long self;

    Listener(long self) {
      this.self = self;
    }

    @Override
    public void onQuery(long peer, PeerQuery query) {
      survey(self).onQuery(peer, query);
    }

    @Override
    public void onMessage(Message message) {}

    @Override
    public void onConnected(long peer) {}

    @Override
    public void onDisconnected(long peer) {}
  }
}
