package dev.keelson.server.replication.replica;

import static dev.keelson.server.replication.replica.CommitNotices.MAX_DELAY_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.Message;
import dev.keelson.raft.Proposal;
import dev.keelson.raft.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Counts the messages and wake-ups of single writes, and of a reconnection (ADR 24). */
final class LightLoadTest {
  private static final long GAP_NANOS = MAX_DELAY_NANOS / 4;
  private static final Command PUT =
      Command.newBuilder()
          .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")))
          .build();

  private final ScriptedReplica replica = new ScriptedReplica();

  @Test
  void followerWithoutWaitingClientsGetsOneMessageForEachWrite() {
    leadBothFollowers();

    for (int i = 0; i < 10; i++) {
      write(GAP_NANOS, true, false);
    }

    assertThat(appendsTo(2)).hasSize(10).noneMatch(append -> append.entries().isEmpty());
    assertThat(appendsTo(3)).hasSize(20);
    assertThat(commitSentTo(2)).isEqualTo(commitIndex() - 1);
    assertThat(commitSentTo(3)).isEqualTo(commitIndex());
  }

  @Test
  void noticeOfTheLastWriteLeavesAfterTheLongestDelay() {
    leadBothFollowers();
    write(GAP_NANOS, true, true);

    assertThat(replica.round(MAX_DELAY_NANOS - 1)).isEqualTo(1);
    assertThat(commitSentTo(2)).isLessThan(commitIndex());
    replica.round(1);

    assertThat(commitSentTo(2)).isEqualTo(commitIndex());
    assertThat(commitSentTo(3)).isEqualTo(commitIndex());
  }

  @Test
  void noticeOfAnInfrequentWriteLeavesAtOnce() {
    leadBothFollowers();

    write(MAX_DELAY_NANOS, true, true);

    assertThat(commitSentTo(2)).isEqualTo(commitIndex());
  }

  @Test
  void noticeLeavesWhenTheSlowerFollowerAsksForIt() {
    leadBothFollowers();
    replica.inbox.propose(PUT, _ -> {});
    replica.round(GAP_NANOS);
    accept(2, true);
    assertThat(commitSentTo(3)).isLessThan(commitIndex());

    accept(3, false);

    assertThat(commitSentTo(3)).isEqualTo(commitIndex());
  }

  @Test
  void followerThatForwardedAWriteGetsTheNoticeBeforeItsOwnSync() {
    leadBothFollowers();
    replica.receive(
        new Message.ForwardProposals(3, 1, 1, List.of(new Proposal(7, true, Bytes.EMPTY))));
    replica.round(GAP_NANOS);

    accept(2, true);

    assertThat(commitSentTo(3)).isEqualTo(commitIndex());
  }

  @Test
  void readOfAFollowerDoesNotWaitForTheNotice() {
    leadBothFollowers();
    write(GAP_NANOS, true, true);

    replica.receive(new Message.ReadIndexRequest(2, 1, 1, 7));
    replica.round(0);

    assertThat(commitSentTo(2)).isEqualTo(commitIndex());
  }

  @Test
  void followerAllowsADelayOnlyWithoutWatchersAndWriters() {
    replica.following();
    assertThat(acceptanceOfNextEntry().commitMayWait()).as("with a watcher").isFalse();

    replica.watched = false;
    assertThat(acceptanceOfNextEntry().commitMayWait()).isTrue();

    replica.inbox.propose(PUT, _ -> {});
    assertThat(acceptanceOfNextEntry().commitMayWait()).as("with a writer").isFalse();
  }

  @Test
  void followerAllowsNoDelayForAMinuteAfterASerializableRead() {
    replica.following();
    replica.watched = false;

    replica.inbox.servesSerializableRead();
    assertThat(acceptanceOfNextEntry().commitMayWait()).isFalse();

    for (int second = 1; second <= 61; second++) {
      replica.ticks(5);
      replica.following().ticks(5);
      assertThat(acceptanceOfNextEntry().commitMayWait()).isEqualTo(second > 60);
    }
  }

  @Test
  void ownSyncDoesNotWakeALeaderThatWaitsForItsFollowers() {
    proposeWithoutSync();

    replica.finishSync();

    assertThat(replica.worker.hasWork()).isFalse();
    accept(2, false);
    assertThat(commitIndex()).isEqualTo(replica.status().lastIndex());
  }

  @Test
  void ownSyncWakesALeaderWhenItCompletesTheQuorum() {
    proposeWithoutSync();
    accept(2, false);
    assertThat(replica.worker.hasWork()).isFalse();

    replica.finishSync();

    assertThat(replica.worker.hasWork()).isTrue();
    replica.round(0);
    assertThat(commitIndex()).isEqualTo(replica.status().lastIndex());
  }

  @Test
  void memberWithoutALeaderAsksARestartedVoterAtOnce() {
    replica.following().ticks(20);
    assertThat(replica.status().role()).isEqualTo(Role.PRE_CANDIDATE);
    replica.sent.clear();

    replica.inbox.onConnected(3);
    replica.round(0);

    assertThat(replica.sent)
        .containsExactly(new Message.VoteRequest(1, 3, 2, true, LogPosition.ZERO, false));
  }

  @Test
  void leaderSendsAHeartbeatToARestartedFollowerAtOnce() {
    replica.leading();

    replica.inbox.onConnected(3);
    replica.round(0);

    assertThat(replica.sent).containsExactly(new Message.Heartbeat(1, 3, 1, 0, 0));
  }

  /** Both followers have allowed a delay, and a write has just been committed. */
  private void leadBothFollowers() {
    replica.leading();
    accept(3, false);
    write(MAX_DELAY_NANOS, true, true);
    replica.sent.clear();
  }

  private void write(long afterNanos, boolean secondMayWait, boolean thirdMayWait) {
    replica.inbox.propose(PUT, _ -> {});
    replica.round(afterNanos);
    accept(2, secondMayWait);
    accept(3, thirdMayWait);
  }

  private void proposeWithoutSync() {
    replica.leading();
    replica.syncsAtOnce = false;
    replica.inbox.propose(PUT, _ -> {});
    replica.round(0);
  }

  private void accept(long follower, boolean commitMayWait) {
    long index = replica.status().lastIndex();
    replica.receive(new Message.AppendAccepted(follower, 1, 1, index, commitMayWait));
    replica.round(0);
  }

  private Message.AppendAccepted acceptanceOfNextEntry() {
    long last = replica.status().lastIndex();
    var previous = new LogPosition(Math.min(last, 1), last);
    var entry = new Entry(1, last + 1, EntryType.COMMAND, Bytes.EMPTY);
    replica.receive(new Message.AppendRequest(2, 1, 1, previous, List.of(entry), 0));
    replica.round(0);
    return replica.sent(Message.AppendAccepted.class).getLast();
  }

  private long commitIndex() {
    return replica.status().commitIndex();
  }

  private long commitSentTo(long follower) {
    return appendsTo(follower).getLast().commit();
  }

  private List<Message.AppendRequest> appendsTo(long follower) {
    return replica.sent(Message.AppendRequest.class).stream()
        .filter(append -> append.to() == follower)
        .toList();
  }
}
