package dev.keelson.server.replication.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.Message;
import dev.keelson.raft.Proposal;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The test's thread sends while event loops are blocked. */
class DirectWriterTest {
  private static final int MAX_MESSAGES = 20_000;

  private final TestCluster cluster = new TestCluster();
  private final RecordingListener atOne = new RecordingListener();
  private final RecordingListener atTwo = new RecordingListener();
  private final CompletableFuture<Void> resume = new CompletableFuture<>();
  private NettyPeerTransport one;
  private NettyPeerTransport two;

  @BeforeEach
  void connect() throws IOException {
    assumeTrue(Epoll.isAvailable());
    one = cluster.start(1, atOne);
    two = cluster.start(2, atTwo);
    await().until(() -> atOne.events.contains("connected 2"));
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
    var payload = new byte[7_001];
    Arrays.fill(payload, (byte) number);
    return new Message.ForwardProposals(
        1, 2, 5, List.of(new Proposal(number, true, Bytes.wrap(payload))));
  }
}
