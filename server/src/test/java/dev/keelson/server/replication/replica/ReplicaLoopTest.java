package dev.keelson.server.replication.replica;

import static dev.keelson.server.replication.replica.ScriptedReplica.ELECTION_NANOS;
import static dev.keelson.server.replication.replica.ScriptedReplica.TICK_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Effect.ProposalRejection;
import dev.keelson.raft.Entry;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.Message;
import dev.keelson.raft.ScriptedMember;
import dev.keelson.raft.SnapshotDescriptor;
import dev.keelson.server.state.apply.ApplyResult;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The loop when the process, or its disk, stands still; and while leadership is handed over. */
final class ReplicaLoopTest {
  private static final Command PUT =
      Command.newBuilder()
          .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")))
          .build();

  private final ScriptedReplica replica = new ScriptedReplica();
  private final List<Outcome<Long>> reads = new ArrayList<>();
  private final List<Outcome<ApplyResult>> writes = new ArrayList<>();

  @Test
  @Tag("TM-pause")
  void aLeaderThatStoodStillServesNoReadByAnAnswerOfBefore() {
    replica.leading();
    replica.inbox.awaitReadIndex(reads::add);
    replica.round(0);
    long round = replica.sent(Message.Heartbeat.class).getFirst().readRound();
    replica.receive(new Message.HeartbeatResponse(2, 1, 1, round));

    replica.round(2 * ELECTION_NANOS);

    assertThat(reads).containsExactly(new Outcome.Failure<>(EtcdError.LEADER_CHANGED));
    assertThat(replica.status().isLeader()).isFalse();
    assertThat(replica.sent(Message.TimeoutNow.class)).hasSize(1);
  }

  @Test
  @Tag("TM-gone")
  void anEndedLeaderIsFollowedByAnElectionWithinTwoHeartbeats() {
    replica.following();

    replica.inbox.onGone(3);
    replica.ticks(2);
    assertThat(replica.sent(Message.VoteRequest.class)).isEmpty();

    replica.inbox.onGone(2);
    replica.ticks(2);
    assertThat(replica.sent(Message.VoteRequest.class)).isNotEmpty();
  }

  @Test
  @Tag("TM-pause")
  void theOnlyMemberGoesOnLeading() {
    var alone = new ScriptedReplica(1);
    alone.ticks(30);
    assertThat(alone.status().isLeader()).isTrue();
    alone.inbox.awaitReadIndex(reads::add);

    alone.round(9 * ELECTION_NANOS);
    alone.round(0);

    assertThat(alone.status().term()).isEqualTo(1);
    assertThat(reads).containsExactly(new Outcome.Success<>(1L));
  }

  @Test
  @Tag("TM-pause")
  void aTickThatIsALittleLateCostsNothing() {
    replica.leading();
    replica.inbox.awaitReadIndex(reads::add);
    replica.round(0);
    long round = replica.sent(Message.Heartbeat.class).getFirst().readRound();
    replica.receive(new Message.HeartbeatResponse(2, 1, 1, round));

    replica.round(ELECTION_NANOS / 2);
    replica.round(0);

    assertThat(reads).containsExactly(new Outcome.Success<>(1L));
    assertThat(replica.status().isLeader()).isTrue();
  }

  @Test
  @Tag("TM-pause")
  void aFollowerThatStoodStillGoesOnFollowingAndItsReadsAskAnew() {
    replica.following();
    replica.inbox.awaitReadIndex(reads::add);
    replica.round(0);
    long id = replica.sent(Message.ReadIndexRequest.class).getFirst().readId();
    replica.receive(new Message.ReadIndexResponse(2, 1, 1, id, 0));

    replica.round(2 * ELECTION_NANOS);
    replica.round(0);

    assertThat(reads).as("not by an answer of before").isEmpty();
    assertThat(replica.status().leaderId()).isEqualTo(2);
    long again = replica.sent(Message.ReadIndexRequest.class).getLast().readId();
    replica.receive(new Message.ReadIndexResponse(2, 1, 1, again, 0));
    replica.round(0);
    assertThat(reads).containsExactly(new Outcome.Success<>(0L));
  }

  @Test
  @Tag("TM-pause")
  void whatWaitedLongerThanItMayHearsJustThatAfterAPause() {
    replica.following();
    replica.inbox.awaitReadIndex(reads::add);
    replica.inbox.propose(PUT, writes::add);
    replica.round(0);
    long id = replica.sent(Message.ReadIndexRequest.class).getFirst().readId();
    replica.receive(new Message.ReadIndexResponse(2, 1, 1, id, 0));

    replica.round(9 * ELECTION_NANOS);

    assertThat(reads).containsExactly(new Outcome.Failure<>(EtcdError.TIMEOUT));
    assertThat(writes).containsExactly(new Outcome.Failure<>(EtcdError.TIMEOUT));
  }

  @Test
  @Tag("TM-pause")
  void readIsRepeatedWithANewLeaderButFailsIfTheLeaderIsSilent() {
    replica.following();
    replica.inbox.awaitReadIndex(reads::add);
    replica.round(0);
    replica.receive(new Message.Heartbeat(3, 1, 2, 0, 0));
    replica.round(2 * ELECTION_NANOS);
    assertThat(reads).isEmpty();
    long again = replica.sent(Message.ReadIndexRequest.class).getLast().readId();
    replica.receive(new Message.ReadIndexResponse(3, 1, 2, again, 0));
    replica.round(0);
    assertThat(reads).containsExactly(new Outcome.Success<>(0L));

    reads.clear();
    replica.inbox.awaitReadIndex(reads::add);
    replica.ticks(20);
    assertThat(reads)
        .containsExactly(new Outcome.Failure<>(EtcdError.TIMEOUT_DUE_TO_CONNECTION_LOST));
  }

  @Test
  @Tag("RF3")
  void aMemberThatStopsSoonDoesNotTakeOver() {
    replica.following();

    assertThat(replica.inbox.prepareToStop()).isTrue();
    replica.round(0);
    replica.receive(new Message.TimeoutNow(2, 1, 1));
    replica.round(0);

    assertThat(replica.status().leaderId()).isEqualTo(2);
    assertThat(replica.status().readyToStop()).isTrue();
    assertThat(replica.sent(Message.HeartbeatResponse.class))
        .isNotEmpty()
        .allMatch(Message.HeartbeatResponse::stopping);
  }

  @Test
  @Tag("DK-hang")
  void aLeaderWhoseDiskHangsLeavesOfficeAndSendsNoHeartbeat() {
    replica.leading();
    replica.diskIsBusyFor(ELECTION_NANOS);
    replica.ticks(1);
    assertThat(replica.status().isLeader()).as("not longer than an election takes").isTrue();
    replica.sent.clear();

    replica.diskIsBusyFor(ELECTION_NANOS + TICK_NANOS);
    replica.ticks(3);

    assertThat(replica.status().isLeader()).isFalse();
    assertThat(replica.sent(Message.Heartbeat.class)).isEmpty();
    assertThat(replica.sent(Message.TimeoutNow.class)).hasSize(1);
  }

  @Test
  @Tag("DK-hang")
  void stalledLeaderFailsItsReadsSoThatTheyMoveToItsSuccessor() {
    replica.leading();
    replica.inbox.awaitReadIndex(reads::add);
    replica.round(0);

    replica.diskIsBusyFor(2 * ELECTION_NANOS);
    replica.ticks(3);

    assertThat(reads).containsExactly(new Outcome.Failure<>(EtcdError.LEADER_CHANGED));
  }

  @Test
  @Tag("DK-hang")
  void aFollowerWhoseDiskHangsGoesOnFollowing() {
    replica.following();
    replica.diskIsBusyFor(2 * ELECTION_NANOS);

    replica.ticks(3);

    assertThat(replica.status().leaderId()).isEqualTo(2);
  }

  @Test
  @Tag("OV-oom")
  void aLeaderThatAppliesNothingAnyMoreLeavesOffice() {
    replica.leading();
    replica.applierHangs();
    replica.inbox.propose(PUT, writes::add);
    replica.round(0);
    replica.receive(new Message.AppendAccepted(2, 1, 1, 2));

    stayInContact(10 * ELECTION_NANOS / TICK_NANOS);
    assertThat(replica.status().isLeader()).as("a slow entry is no reason").isTrue();
    stayInContact(2);

    assertThat(replica.status().isLeader()).isFalse();
    assertThat(replica.sent(Message.TimeoutNow.class)).hasSize(1);
  }

  @Test
  @Tag("MEM-apply")
  void aLongCommandKeepsItsLeaderAndItsClientWhileItMakesProgress() {
    commitALongCommand();

    stayInContact(60 * ELECTION_NANOS / TICK_NANOS);
    assertThat(replica.status().isLeader()).isTrue();
    assertThat(writes).as("no timeout").isEmpty();

    replica.applierHangs();
    stayInContact(11 * ELECTION_NANOS / TICK_NANOS);
    assertThat(replica.status().isLeader()).isFalse();
    assertThat(writes).containsExactly(new Outcome.Failure<>(EtcdError.TIMEOUT));
  }

  @Test
  @Tag("LE-renew")
  void anEarlyReadWaitsForAQuorumButNotForALongCommand() {
    commitALongCommand();
    var early = new ArrayList<Long>();
    replica.inbox.awaitReadIndex(reads::add);
    replica.inbox.awaitReadIndex(
        new EarlyRead() {
          @Override
          public void completeEarly(List<Entry> unapplied) {
            unapplied.forEach(entry -> early.add(entry.index()));
          }

          @Override
          public void complete(Outcome<Long> outcome) {
            throw new AssertionError(outcome);
          }
        });
    replica.ticks(3);
    assertThat(early).isEmpty();

    long round = replica.sent(Message.Heartbeat.class).getLast().readRound();
    replica.receive(new Message.HeartbeatResponse(2, 1, 1, round));
    replica.ticks(3);
    assertThat(early).containsExactly(2L);
    assertThat(reads).isEmpty();

    replica.inbox.applied(2);
    replica.round(0);
    assertThat(reads).containsExactly(new Outcome.Success<>(2L));
  }

  private void commitALongCommand() {
    replica.leading();
    replica.applierWorksOnOneCommand();
    replica.inbox.propose(PUT, writes::add);
    replica.round(0);
    replica.receive(new Message.AppendAccepted(2, 1, 1, 2));
    replica.round(0);
  }

  @Test
  void aLeaderWithNothingToApplyStaysInOffice() {
    replica.leading();
    replica.applierHangs();

    stayInContact(20 * ELECTION_NANOS / TICK_NANOS);

    assertThat(replica.status().isLeader()).isTrue();
  }

  /** Ticks at which member 2 is heard of, so that nothing else ends the office. */
  private void stayInContact(long ticks) {
    for (long tick = 0; tick < ticks; tick++) {
      replica.receive(new Message.HeartbeatResponse(2, 1, 1, 0));
      replica.ticks(1);
    }
  }

  /** As after a pause of this process, when its peers have closed their connections. */
  @Test
  @Tag("TM-pause")
  void whatCouldNotBeSentGoesToTheSameLeaderOnceThereIsAConnection() {
    replica.following();
    replica.inbox.propose(PUT, writes::add);
    replica.round(0);
    var unsent = replica.sent(Message.ForwardProposals.class).getFirst();
    replica.receive(rejected(unsent, ProposalRejection.NO_LEADER));
    replica.ticks(2);

    assertThat(replica.sent(Message.ForwardProposals.class)).containsExactly(unsent, unsent);
    assertThat(writes).isEmpty();
  }

  @Test
  void ifTheLeaderStaysOutOfReachTheClientIsToldThat() {
    replica.following();
    replica.inbox.propose(PUT, writes::add);
    for (int i = 0; i < 35; i++) {
      replica.receive(new Message.Heartbeat(2, 1, 1, 0, 0));
      replica.ticks(1);
      var unsent = replica.sent(Message.ForwardProposals.class).getLast();
      replica.receive(rejected(unsent, ProposalRejection.NO_LEADER));
    }

    assertThat(writes)
        .containsExactly(new Outcome.Failure<>(EtcdError.TIMEOUT_DUE_TO_CONNECTION_LOST));
  }

  @Test
  void ifTheLeaderGoesOnAfterAllTheClientIsToldToTryAgain() {
    replica.following();
    replica.inbox.propose(PUT, writes::add);
    replica.round(0);
    var forwarded = replica.sent(Message.ForwardProposals.class).getFirst();
    replica.receive(rejected(forwarded, ProposalRejection.TRANSFERRING));

    for (int i = 0; i < 21; i++) {
      replica.receive(new Message.Heartbeat(2, 1, 1, 0, 0));
      replica.ticks(1);
    }

    assertThat(writes).containsExactly(new Outcome.Failure<>(EtcdError.LEADER_CHANGED));
    assertThat(replica.sent(Message.ForwardProposals.class)).hasSize(1);
  }

  @Test
  void anyOtherRefusalOfALeaderIsTheClientsToHear() {
    replica.following();
    replica.inbox.propose(PUT, writes::add);
    replica.round(0);
    var forwarded = replica.sent(Message.ForwardProposals.class).getFirst();

    replica.receive(rejected(forwarded, ProposalRejection.OVERLOADED));
    replica.round(0);

    assertThat(writes).containsExactly(new Outcome.Failure<>(EtcdError.REQUEST_TOO_MANY_REQUESTS));
  }

  @Test
  void anArrivedSnapshotIsInstalledOrDeclinedInTheStepThatHearsOfIt() {
    replica.following();
    var wanted = new SnapshotDescriptor(new LogPosition(1, 20), ScriptedMember.votersTo(3));

    replica.receive(new Message.SnapshotArrived(2, 1, 1, wanted));
    replica.round(0);
    assertThat(replica.installing).containsExactly(wanted);
    assertThat(replica.declined).isZero();

    replica.receive(new Message.SnapshotArrived(3, 1, 0, wanted));
    replica.round(0);
    assertThat(replica.installing).hasSize(1);
    assertThat(replica.declined).as("its sender leads no more").isEqualTo(1);
  }

  private static Message.ForwardRejected rejected(
      Message.ForwardProposals forwarded, ProposalRejection reason) {
    var ids = forwarded.proposals().stream().map(proposal -> proposal.id()).toList();
    return new Message.ForwardRejected(forwarded.to(), 1, forwarded.term(), ids, reason);
  }

  @Test
  void otherThreadsGoFirstOnlyUnderLoad() {
    replica.leading();
    for (int i = 0; i < 4; i++) {
      replica.inbox.propose(PUT, writes::add);
    }
    replica.round(0);
    assertThat(replica.worker.gathersLoad()).isTrue();

    replica.inbox.propose(PUT, writes::add);
    replica.round(0);
    assertThat(replica.worker.gathersLoad()).isFalse();
  }

  @Test
  void leaderCountsLateHeartbeats() {
    replica.leading();
    replica.ticks(2);
    assertThat(replica.loop.measures().lateHeartbeats()).isZero();

    replica.round(ELECTION_NANOS / 3);
    replica.round(0);

    assertThat(replica.loop.measures().lateHeartbeats()).isOne();
  }
}
