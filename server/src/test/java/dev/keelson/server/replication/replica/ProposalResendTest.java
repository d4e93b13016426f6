package dev.keelson.server.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.command.Command;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Effect.ProposalRejection;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.Message;
import dev.keelson.raft.ScriptedMember;
import dev.keelson.raft.SnapshotDescriptor;
import dev.keelson.server.state.apply.ApplyResult;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Member 1 has forwarded a write to member 2, which then loses its leadership to member 3. */
@Tag("ER-class")
class ProposalResendTest {
  private final ScriptedReplica replica = new ScriptedReplica();
  private final List<Outcome<ApplyResult>> results = new ArrayList<>();
  private long id;
  private boolean hasClient = true;

  @BeforeEach
  void forwardWrite() {
    replica.following().applierHangs();
    replica.inbox.propose(
        Command.getDefaultInstance(),
        new Completion<>() {
          @Override
          public void complete(Outcome<ApplyResult> outcome) {
            results.add(outcome);
          }

          @Override
          public boolean allowsResend() {
            return hasClient;
          }
        });
    replica.round(0);
    id = forwards().getFirst().proposals().getFirst().id();
  }

  @Test
  void lostWriteIsResentOnceTheNextTermIsApplied() {
    commitNextTerm(LogPosition.ZERO);
    assertThat(forwards()).hasSize(1);

    apply(1);

    assertThat(forwards()).extracting(Message::to).containsExactly(2L, 3L);
    assertThat(forwards().getLast().proposals()).isEqualTo(forwards().getFirst().proposals());
    assertThat(results).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void writeThatATransferRefusedIsResent(long refusalTerm) {
    hasClient = false;
    replica.receive(
        new Message.ForwardRejected(
            2, 1, refusalTerm, List.of(id), ProposalRejection.TRANSFERRING));
    replica.ticks(2);
    assertThat(forwards()).hasSize(1);

    commitNextTerm(LogPosition.ZERO);
    apply(1);
    replica.ticks(25);

    assertThat(forwards()).hasSize(2);
    assertThat(results).isEmpty();
  }

  /** The cleanup after a canceled lock call would delete the key of a later, successful call. */
  @Test
  void lostWriteWithoutAClientIsNotResent() {
    hasClient = false;
    commitNextTerm(LogPosition.ZERO);

    apply(1);

    assertThat(forwards()).hasSize(1);
    assertThat(results)
        .containsExactly(new Outcome.Failure<>(EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL));
  }

  @Test
  void refusalByTheFormerLeaderInTheNewTermIsIgnored() {
    commitNextTerm(LogPosition.ZERO);
    apply(1);

    replica.receive(
        new Message.ForwardRejected(2, 1, 2, List.of(id), ProposalRejection.TRANSFERRING));
    replica.ticks(25);

    assertThat(results).isEmpty();
  }

  @Test
  void writeWithAResultIsNotResent() {
    commitNextTerm(LogPosition.ZERO);
    replica.pending.complete(id, new ApplyResult.Refused(EtcdError.NO_SPACE));

    apply(1);

    assertThat(forwards()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void writeThatASnapshotMayContainIsNotResent(long snapshotTerm) {
    var snapshot =
        new SnapshotDescriptor(new LogPosition(snapshotTerm, 20), ScriptedMember.votersTo(3));
    replica.receive(new Message.SnapshotArrived(3, 1, 2, snapshot));
    replica.round(0);
    replica.inbox.snapshotInstalled(snapshot);
    replica.round(0);

    if (snapshotTerm == 1) {
      commitNextTerm(snapshot.position());
      apply(21);
    }

    assertThat(forwards()).hasSize(1);
    assertThat(results)
        .containsExactly(new Outcome.Failure<>(EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL));
  }

  @ParameterizedTest
  @EnumSource(ProposalRejection.class)
  void lateRejectionOfTheFirstAttemptIsIgnored(ProposalRejection reason) {
    commitNextTerm(LogPosition.ZERO);
    apply(1);

    reject(reason);
    replica.ticks(25);

    assertThat(forwards()).hasSize(2);
    assertThat(results).isEmpty();
  }

  private void reject(ProposalRejection reason) {
    replica.receive(new Message.ForwardRejected(2, 1, 1, List.of(id), reason));
    replica.ticks(2);
  }

  private void commitNextTerm(LogPosition previous) {
    var first = new Entry(2, previous.index() + 1, EntryType.NO_OP, Bytes.EMPTY);
    replica.receive(new Message.AppendRequest(3, 1, 2, previous, List.of(first), first.index()));
    replica.ticks(2);
  }

  private void apply(long index) {
    replica.pending.failOlderThan(2);
    replica.inbox.applied(index);
    replica.round(0);
  }

  private List<Message.ForwardProposals> forwards() {
    return replica.sent(Message.ForwardProposals.class);
  }
}
