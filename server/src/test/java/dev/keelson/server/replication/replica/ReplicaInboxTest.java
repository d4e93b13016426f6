package dev.keelson.server.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.time.SystemClock;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.Role;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.server.health.MemberHealth;
import dev.keelson.server.replication.transport.RecordingTransport;
import dev.keelson.server.state.apply.ApplyResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the inbox refuses so that the member is not buried under it. */
class ReplicaInboxTest {
  private static final ReplicaLimits LIMITS = ReplicaLimits.of(100, 1_000);
  private static final long APPLIED = 100;

  private final PendingProposals pending =
      new PendingProposals(LIMITS.maxPendingProposals(), () -> 0);
  private final ReplicaInbox inbox =
      new ReplicaInbox(
          new ManualWorker(),
          committed(APPLIED),
          LIMITS,
          pending,
          new DurabilityGate(new RecordingTransport()),
          new MemberHealth(),
          new SystemClock(),
          1);
  private final List<Outcome<ApplyResult>> outcomes = new ArrayList<>();

  private static RaftStatus committed(long index) {
    return new RaftStatus(
        1,
        Role.LEADER,
        7,
        1,
        index,
        APPLIED,
        index,
        index,
        Configuration.ofVoters(Set.of(1L)),
        false);
  }

  private void put() {
    inbox.propose(
        Command.newBuilder().setPut(PutRequest.getDefaultInstance()).build(), outcomes::add);
  }

  /** Committed minus applied past 5000. */
  @Test
  @Tag("OV-shed")
  void aMemberFarBehindItsLogTakesNoMoreUntilItHasCaughtUp() {
    inbox.publish(committed(APPLIED + 5_000));
    put();
    assertThat(outcomes).as("at the limit it waits like any other").isEmpty();
    assertThat(inbox.depth().proposals()).isEqualTo(1);

    inbox.publish(committed(APPLIED + 5_001));
    put();
    assertThat(outcomes)
        .containsExactly(new Outcome.Failure<>(EtcdError.REQUEST_TOO_MANY_REQUESTS));
    assertThat(EtcdError.REQUEST_TOO_MANY_REQUESTS.message())
        .isEqualTo("etcdserver: too many requests");
    assertThat(inbox.depth().proposals()).isEqualTo(1);

    inbox.applied(APPLIED + 1);
    put();
    assertThat(outcomes).hasSize(1);
    assertThat(pending.size()).isEqualTo(2);
  }

  @Test
  @Tag("OV-shed")
  void aBacklogDoesNotRejectTheLeaseCommandsOfTheLeader() {
    inbox.publish(committed(APPLIED + 5_001));

    inbox.proposeAsLeader(Command.getDefaultInstance(), outcomes::add);

    assertThat(outcomes).isEmpty();
    assertThat(inbox.depth().proposals()).isEqualTo(1);
  }

  @Test
  @Tag("OV-shed")
  void readsPastTheirBoundAreRefusedToo() {
    var refused = new ArrayList<Outcome<Long>>();
    for (int i = 0; i < LIMITS.maxQueuedReads() + 3; i++) {
      inbox.awaitReadIndex(refused::add);
    }

    assertThat(refused)
        .hasSize(3)
        .containsOnly(new Outcome.Failure<>(EtcdError.REQUEST_TOO_MANY_REQUESTS));
  }

  /** The loop may hang for a while: what it must hear of the snapshot is heard all the same. */
  @Test
  @Tag("OV-shed")
  void whoAsksForAnotherLeaderTakesNoRoomFromWhatMustNotBeLost() {
    long taken = IntStream.range(0, 100).filter(_ -> inbox.transferLeadership(2)).count();

    inbox.snapshotShipped(2, APPLIED, true);

    assertThat(taken).isEqualTo(64);
    assertThat(inbox.controls.size()).isEqualTo(1);
  }

  /**
   * The first found it open, and no round came; the others found it shut at one point or another.
   */
  @Test
  void whoAsksAroundTheEndIsAnswered() {
    var reads = new ArrayList<Outcome<Long>>();
    inbox.awaitReadIndex(reads::add);
    inbox.shut();
    inbox.failReaders();
    inbox.awaitReadIndex(reads::add);
    put();

    assertThat(reads).hasSize(2).containsOnly(new Outcome.Failure<>(EtcdError.STOPPED));
    assertThat(outcomes).containsExactly(new Outcome.Failure<>(EtcdError.STOPPED));
  }
}
