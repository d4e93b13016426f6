package dev.keelson.server.replication.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.HardState;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.Message;
import dev.keelson.raft.RaftConfig;
import dev.keelson.raft.ScriptedMember;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SendQueueTest {
  private static final int MAX_BULK_BYTES = 1000;

  private final SendQueue sendQueue = new SendQueue(MAX_BULK_BYTES);

  @Test
  void successorReceivesTheLastEntriesBeforeItStartsItsElection() {
    assertThat(PeerFrames.isControl(append(1, 10))).isFalse();
    assertThat(PeerFrames.isControl(new Message.TimeoutNow(1, 2, 1))).isFalse();
  }

  @Test
  @Tag("MEM-bound")
  void fullQueueTakesNoMore() {
    int taken = 0;
    while (sendQueue.offer(append(taken, 100))) {
      taken++;
    }

    assertThat(taken).isBetween(1, MAX_BULK_BYTES / 100);
    assertThat(sendQueue.bytes()).isBetween((long) MAX_BULK_BYTES, 2L * MAX_BULK_BYTES);
    assertThat(sendQueue.poll()).isEqualTo(append(0, 100));
    assertThat(sendQueue.offer(append(1, 100))).isTrue();
  }

  @Test
  void messageLargerThanAllTheRoomIsTheLast() {
    assertThat(sendQueue.offer(append(1, 1))).isTrue();
    assertThat(sendQueue.offer(append(2, 2 * MAX_BULK_BYTES))).isTrue();
    assertThat(sendQueue.offer(append(3, 1))).isFalse();
  }

  /** What was dropped of each burst was sent again and again, and the follower never caught up. */
  @ParameterizedTest
  @ValueSource(ints = {20, 1 << 10, 1 << 20})
  void allThatALeaderMaySendAtOnceToAFollowerFarBehindHasRoom(int payloadBytes) {
    var production = new SendQueue(TransportConfig.defaults(List.of(), "").maxOutboxBytes());

    for (var append : burstOfALeader(payloadBytes)) {
      assertThat(production.offer(append)).as("room for %s", append.previous()).isTrue();
    }

    assertThat(production.bytes()).isGreaterThanOrEqualTo(RaftConfig.MAX_INFLIGHT_BYTES);
  }

  /** Twice as much as may be in flight is in the log, and the follower holds the first entry. */
  private static List<Message.AppendRequest> burstOfALeader(int payloadBytes) {
    var payload = Bytes.wrap(new byte[payloadBytes]);
    long count = 2 * RaftConfig.MAX_INFLIGHT_BYTES / (payloadBytes + Entry.OVERHEAD_BYTES);
    var entries =
        LongStream.rangeClosed(1, count)
            .mapToObj(index -> new Entry(1, index, EntryType.COMMAND, payload))
            .toList();
    var leader = ScriptedMember.of(3, new HardState(1, 0, 0), entries).elected();
    leader.receive(new Message.AppendRejected(2, 1, 2, count, LogPosition.ZERO));
    leader.takeSent();

    leader.acknowledge(2, 1);

    return leader.takeSent(Message.AppendRequest.class);
  }

  private static Message append(long index, int bytes) {
    var entry = new Entry(3, index + 1, EntryType.COMMAND, Bytes.wrap(new byte[bytes]));
    return new Message.AppendRequest(1, 2, 3, new LogPosition(3, index), List.of(entry), index);
  }
}
