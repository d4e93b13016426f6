package dev.keelson.server.bootstrap.rejoin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.command.Command;
import dev.keelson.api.command.MemberChange;
import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.work.Round;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.Role;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.cluster.ReconfigurationRules;
import dev.keelson.server.cluster.Returning;
import dev.keelson.server.datadir.PreviousIdentity;
import dev.keelson.server.datadir.RejoinMarker;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.replication.transport.MemberQuery;
import dev.keelson.server.state.apply.ApplyResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Member 9 was member 3, or is at another address. */
@Tag("MB-rejoin")
class RejoinTest {
  private static final String OWN = "http://c:2380";
  private static final String OTHER = "http://a:2380";
  private static final Member A = new Member(1, "a", List.of(OTHER), List.of(), false, 1);
  private static final Member LOST = new Member(3, "c", List.of(OWN), List.of(), false, 3);
  private static final Member SELF = new Member(9, "c", List.of(OWN), List.of(), true, 9);
  private static final MemberTable BEFORE = new MemberTable(7, List.of(A, LOST));
  private static final MemberTable TAKEN = BEFORE.with(SELF).without(3);

  private final ManualClock clock = new ManualClock();
  private final ManualWorker worker = new ManualWorker();
  private final List<String> asked = new ArrayList<>();
  private final List<Completion<Long>> reads = new ArrayList<>();
  private final List<MemberChange> made = new ArrayList<>();
  private final List<Completion<ApplyResult>> answers = new ArrayList<>();
  private Optional<MemberQuery.Answer> answer = Optional.empty();
  private MemberTable table = BEFORE;
  private long leader;
  @TempDir private Path directory;
  private RejoinMarker note;

  @BeforeEach
  void writeNote() throws IOException {
    note = new RejoinMarker(new PosixDisk(), directory);
    note.write(new PreviousIdentity(List.of(3L), true));
  }

  private Rejoin started(Returning self, boolean shallVote) {
    var parts =
        new Rejoin.Parts(
            note,
            url -> {
              asked.add(url);
              return answer;
            },
            () -> table,
            new Node(),
            (change, target, completion) -> {
              made.add(change);
              answers.add(completion);
            },
            new ReconfigurationRules(9, true, 1, (peer, atLeast) -> true),
            clock,
            (thread, cause) -> {
              throw new AssertionError(cause);
            });
    var rejoin = new Rejoin(self, shallVote, List.of(OTHER), parts, worker);
    rejoin.start();
    return rejoin;
  }

  private static Optional<MemberQuery.Answer> says(long by, MemberTable members, String waitsFor) {
    return Optional.of(
        new MemberQuery.Answer(
            by,
            members,
            Optional.of(waitsFor)
                .filter(text -> !text.isEmpty())
                .map(text -> NotReadyReason.parse("", text))));
  }

  @Test
  void saysWhatItWaitsFor() {
    var rejoin = started(new Returning(SELF, List.of(3L)), true);

    worker.run();
    assertThat(rejoin.waitsFor().map(NotReadyReason::text)).contains("another member to answer");
    answer = says(1, BEFORE, "");
    worker.run();
    assertThat(rejoin.waitsFor().map(NotReadyReason::text)).contains("a leader");
    answer = says(1, BEFORE, "a majority of the members");
    worker.run();
    assertThat(rejoin.waitsFor().map(NotReadyReason::text)).contains("a majority of the members");
    answer = says(1, TAKEN, "");
    worker.run();
    assertThat(rejoin.waitsFor().map(NotReadyReason::text)).contains("the data of the others");
  }

  /** The leader that added it may have died before it removed the lost id. */
  @Test
  @Tag("MB-id")
  void asksUntilTheLostIdIsRemoved() {
    started(new Returning(SELF, List.of(3L)), true);
    table = BEFORE.with(SELF);

    worker.run();

    assertThat(asked).containsExactly(OTHER);
    assertThat(reads).isEmpty();
  }

  @Test
  void votesOnceItHasWhatTheOthersHave() throws IOException {
    var rejoin = started(new Returning(SELF, List.of(3L)), true);
    table = TAKEN;

    worker.run();
    reads.removeFirst().complete(new Outcome.Failure<>(EtcdError.TIMEOUT));
    worker.run();
    clock.advance(Duration.ofSeconds(2).toNanos());
    reads.removeFirst().complete(new Outcome.Success<>(5L)); // of two seconds ago
    assertThat(made).isEmpty();

    worker.run();
    reads.removeFirst().complete(new Outcome.Success<>(8L));
    assertThat(made).singleElement().isEqualTo(MemberChange.newBuilder().setPromote(9).build());
    assertThat(note.read()).isPresent();

    table = TAKEN.with(SELF.asVoter());
    assertThat(worker.run()).isEqualTo(Round.WHEN_WOKEN);
    assertThat(rejoin.waitsFor().map(NotReadyReason::text)).isEmpty();
    assertThat(note.read()).isEmpty();
  }

  /** It was added by hand, and starts without data: nobody needs to take it back. */
  @Test
  @Tag("MB-promote")
  void aNewLearnerVotesOnceItHasWhatTheOthersHave() {
    var rejoin = started(new Returning(SELF, List.of()), true);
    table = BEFORE;

    worker.run();
    assertThat(rejoin.waitsFor().map(NotReadyReason::text)).contains("the data of the others");
    assertThat(reads).isEmpty();
    table = TAKEN;
    worker.run();
    reads.removeFirst().complete(new Outcome.Failure<>(EtcdError.TIMEOUT));
    assertThat(made).isEmpty();
    worker.run();
    reads.removeFirst().complete(new Outcome.Success<>(8L));

    assertThat(made).singleElement().isEqualTo(MemberChange.newBuilder().setPromote(9).build());
    assertThat(asked).isEmpty();
    table = TAKEN.with(SELF.asVoter());
    assertThat(worker.run()).isEqualTo(Round.WHEN_WOKEN);
    assertThat(rejoin.waitsFor().map(NotReadyReason::text)).isEmpty();
  }

  @Test
  void aRefusedPromotionIsAskedForAgain() {
    started(new Returning(SELF, List.of(3L)), true);
    table = TAKEN;
    worker.run();
    reads.removeFirst().complete(new Outcome.Success<>(8L));

    worker.run();
    assertThat(reads).isEmpty();
    answers.removeFirst().complete(new Outcome.Failure<>(EtcdError.LEARNER_NOT_READY));
    worker.run();

    assertThat(reads).hasSize(1);
  }

  @Test
  @Tag("MB-promote")
  void promotionWithoutResponseTimesOutAndIsRetried() {
    started(new Returning(SELF, List.of(3L)), true);
    table = TAKEN;
    worker.run();
    reads.removeFirst().complete(new Outcome.Success<>(8L));
    var lost = answers.removeFirst();
    assertThat(lost.isCancelled()).isFalse();

    clock.advance(Duration.ofSeconds(5).toNanos());
    assertThat(lost.isCancelled()).isTrue();
    lost.complete(new Outcome.Failure<>(EtcdError.CANCELED));
    worker.run();
    reads.removeFirst().complete(new Outcome.Success<>(9L));

    assertThat(made).hasSize(2);
  }

  @Test
  void whatWasALearnerIsOneAgain() throws IOException {
    started(new Returning(SELF, List.of(3L)), false);
    table = TAKEN;

    assertThat(worker.run()).isEqualTo(Round.WHEN_WOKEN);

    assertThat(made).isEmpty();
    assertThat(note.read()).isEmpty();
  }

  @Test
  void memberAtAnotherAddressNamesTheCommandThatMovesIt() {
    var here = new Member(3, "c", List.of("http://new:2380"), List.of(), false, 3);
    var rejoin = started(new Returning(here, List.of()), false);

    for (int round = 0; round < 10; round++) {
      worker.run();
    }
    assertThat(asked).containsOnly(OWN);
    assertThat(rejoin.waitsFor().map(NotReadyReason::text).orElseThrow())
        .endsWith("keelson member update 3 --peer-urls=http://new:2380");

    leader = 1;
    assertThat(worker.run()).isEqualTo(Round.WHEN_WOKEN);
    assertThat(rejoin.waitsFor().map(NotReadyReason::text)).isEmpty();
  }

  @Test
  void asksMembersThatItsFlagsDoNotName() {
    var rejoin = started(new Returning(SELF, List.of(3L)), true);
    var added = new Member(4, "d", List.of("http://d:2380"), List.of(), false, 4);
    answer = says(1, BEFORE.with(added), "");

    worker.run();
    worker.run();

    assertThat(asked).contains("http://d:2380");
    assertThat(rejoin.waitsFor().map(NotReadyReason::text)).contains("a leader");
  }

  @Test
  void leaderThatIgnoresTheRequestIsNotReportedAsMissing() {
    var rejoin = started(new Returning(SELF, List.of(3L)), true);
    var onlyVoter =
        new MemberTable(7, List.of(A, new Member(3, "c", List.of(OWN), List.of(), true, 3)));

    answer = says(1, onlyVoter, "a leader");
    for (int round = 0; round < 10; round++) {
      worker.run();
    }
    assertThat(rejoin.waitsFor().map(NotReadyReason::text)).contains("a leader");

    answer = says(1, onlyVoter, "");
    for (int round = 0; round < 10; round++) {
      worker.run();
    }
    assertThat(rejoin.waitsFor().map(NotReadyReason::text).orElseThrow())
        .contains("upgrade the leader");
  }

  @Test
  void theNoteIsReadAgain() throws IOException {
    var loss = new PreviousIdentity(List.of(-3L, 4L), false);

    note.write(loss);

    assertThat(note.read()).contains(loss);
  }

  private final class Node implements Replica {
    @Override
    public void propose(Command command, Completion<ApplyResult> completion) {
      throw new AssertionError(command);
    }

    @Override
    public void proposeAsLeader(Command command, Completion<ApplyResult> completion) {
      throw new AssertionError(command);
    }

    @Override
    public void awaitReadIndex(Completion<Long> completion) {
      reads.add(completion);
    }

    @Override
    public RaftStatus status() {
      return new RaftStatus(
          9, Role.FOLLOWER, 5, leader, 9, 9, 9, 9, Configuration.ofVoters(Set.of(1L)), false);
    }
  }
}
