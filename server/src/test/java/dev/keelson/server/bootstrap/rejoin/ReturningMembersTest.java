package dev.keelson.server.bootstrap.rejoin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.command.Command;
import dev.keelson.api.command.MemberChange;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.Role;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.MemberTableCodec;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.cluster.ReconfigurationRules;
import dev.keelson.server.cluster.Returning;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.MembershipLog;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.replication.transport.MemberQuery;
import dev.keelson.server.state.apply.ApplyResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Member 1 leads; members 2 and 3 are called b and c, and c is gone. */
@Tag("MB-rejoin")
class ReturningMembersTest {
  private static final String SETTLES = "the others to take it back";

  private final ManualClock clock = new ManualClock();
  private final Set<Long> connected = new HashSet<>(Set.of(2L));
  private final List<MemberChange> made = new ArrayList<>();

  /** The id of the process that listens at each URL. */
  private final Map<String, Long> listening = new HashMap<>();

  private long leader = 1;
  private Role role = Role.LEADER;
  private MemberTable table =
      new MemberTable(7, List.of(member(1, "a"), member(2, "b"), member(3, "c")));
  private final ReturningMembers members =
      new ReturningMembers(
          new Leader(),
          () -> table,
          new ReconfigurationRules(1, true, 1, (peer, atLeast) -> connected.contains(peer)),
          new Log(),
          new AddressProof(this::answerAt, Runnable::run, clock),
          clock);

  private static Member member(long id, String name) {
    return new Member(id, name, List.of("http://" + name + ":2380"), List.of(), false, id);
  }

  /** Without the data that this name had under the lost ids. */
  private static Returning without(long id, String name, Long... lost) {
    return new Returning(member(id, name), List.of(lost));
  }

  private Optional<MemberQuery.Answer> answerAt(String url, Returning process) {
    return Optional.ofNullable(listening.get(url))
        .map(id -> new MemberQuery.Answer(id, table.atBirth(), Optional.empty()));
  }

  private static Returning at(String url, long id) {
    return new Returning(member(id, "c").withPeerUrls(List.of(url)), List.of(3L));
  }

  /** Listens at its URLs, and asks once a second. */
  private String ask(Returning process, int seconds) {
    process.self().peerUrls().forEach(url -> listening.put(url, process.self().id()));
    String told = "";
    for (int second = 0; second < seconds; second++) {
      told = members.heard(process).map(NotReadyReason::text).orElse("");
      clock.advance(Duration.ofSeconds(1).toNanos());
    }
    return told;
  }

  @Test
  @Tag("MB-id")
  void theNewIdIsALearnerBeforeTheLostOneIsRemoved() {
    assertThat(ask(without(9, "c", 3L), 5)).isEqualTo(SETTLES);
    assertThat(made).isEmpty();

    assertThat(ask(without(9, "c", 3L), 3)).isEmpty();

    assertThat(made).hasSize(2);
    assertThat(made.getFirst().getAdd().getMemberId()).isEqualTo(9);
    assertThat(made.getFirst().getAdd().getIsLearner()).isTrue();
    assertThat(made.getFirst().getAdd().getIncarnation()).isEqualTo(9);
    assertThat(made.getLast().getRemove()).isEqualTo(3);
    assertThat(members.replacements()).isEqualTo(1);
  }

  @Test
  void ofTwoWhoWantANameNoneIsTakenUntilOneHasGone() {
    for (int second = 0; second < 20; second++) {
      ask(without(9, "c", 3L), 1);
      listening.put("http://c:2380", 10L);
      assertThat(members.heard(without(10, "c", 3L)).map(NotReadyReason::text).orElse(""))
          .contains("another process that wants");
    }
    assertThat(made).isEmpty();

    ask(without(9, "c", 3L), 9);

    assertThat(made).hasSize(2);
    assertThat(ask(without(10, "c", 3L), 20)).contains("not in the cluster any more");
    assertThat(made).hasSize(2);
  }

  /** The leader is connected to all but itself. */
  @Test
  void aNameThatServesIsNotGivenAway() {
    assertThat(ask(without(9, "b", 2L), 20)).contains("another process that serves");
    assertThat(ask(without(9, "a", 1L), 20)).contains("another process that serves");
    assertThat(made).isEmpty();
  }

  @Test
  void aMemberThatConnectsInTimeKeepsItsName() {
    ask(without(9, "c", 3L), 5);
    connected.add(3L);
    assertThat(ask(without(9, "c", 3L), 1)).contains("another process that serves");
    connected.remove(3L);

    assertThat(ask(without(9, "c", 3L), 5)).isEqualTo(SETTLES);
    assertThat(made).isEmpty();
  }

  @Test
  void nothingIsChangedWithoutAMajority() {
    connected.clear();

    assertThat(ask(without(9, "c", 3L), 20)).isEqualTo("a majority of the members");
    assertThat(made).isEmpty();
  }

  @Test
  void onlyTheLeaderAnswers() {
    role = Role.FOLLOWER;

    assertThat(ask(without(9, "c", 3L), 20)).isEmpty();
    leader = 0;
    assertThat(ask(without(9, "c", 3L), 1)).isEqualTo("a leader");
    assertThat(made).isEmpty();
  }

  @Test
  @Tag("MB13")
  void whatWasRemovedStaysOut() {
    table = table.without(3);

    assertThat(ask(without(9, "c", 3L), 20)).contains("not in the cluster any more");
    assertThat(ask(without(3, "c", 2L), 20)).contains("was removed");
    assertThat(made).isEmpty();
  }

  @Test
  void noTwoMembersGetOneNameOrAddress() {
    table = table.with(new Member(4, "c", List.of("http://d:2380"), List.of(), true, 4));
    assertThat(ask(without(9, "c", 3L), 20)).contains("another member has its name");
    assertThat(ask(without(9, "x", 3L), 20)).contains("another member has its name");
    assertThat(ask(without(9, "c", 3L, 4L), 20)).contains("another member has its name");

    table = table.without(4);
    assertThat(ask(at("http://b:2380", 9), 20)).contains("has its address");
    assertThat(made).isEmpty();
  }

  /** It lost its data a second time, before its first id was removed. */
  @Test
  void allLostIdsAreRemoved() {
    table = table.with(new Member(4, "c", List.of("http://c:2380"), List.of(), true, 4));

    assertThat(ask(without(9, "c", 3L, 4L), 10)).isEmpty();

    assertThat(table.members()).extracting(Member::id).containsExactly(1L, 2L, 9L);
  }

  @Test
  void processAtAnotherAddressWaitsForMemberUpdate() {
    var elsewhere = at("http://10.0.0.9:2380", 9);

    assertThat(ask(elsewhere, 20))
        .startsWith("an operator: the cluster has c at http://c:2380")
        .endsWith("keelson member update 3 --peer-urls=http://10.0.0.9:2380");
    assertThat(made).isEmpty();

    table = table.with(member(3, "c").withPeerUrls(elsewhere.self().peerUrls()));
    assertThat(ask(elsewhere, 8)).isEmpty();
    assertThat(table.members()).extracting(Member::id).containsExactly(1L, 2L, 9L);
  }

  @Test
  void namingTheRecordedUrlIsNoProof() {
    for (int second = 0; second < 20; second++) {
      assertThat(members.heard(without(9, "c", 3L)).map(NotReadyReason::text).orElse(""))
          .isEqualTo("the leader to reach it at http://c:2380");
      clock.advance(Duration.ofSeconds(1).toNanos());
    }
    assertThat(made).isEmpty();
  }

  @Test
  void unprovenClaimDoesNotHoldUpTheRealMember() {
    for (int second = 0; second < 7; second++) {
      members.heard(at("http://10.0.0.9:2380", 10));
      ask(without(9, "c", 3L), 1);
    }

    assertThat(table.members()).extracting(Member::id).containsExactly(1L, 2L, 9L);
  }

  @Test
  void memberWithTlsIsProvenOverTlsAndKeepsItsUrls() {
    var recorded = List.of("http://c:2381", "https://c:2380");
    table = table.with(member(3, "c").withPeerUrls(recorded));

    ask(at("http://c:2380", 9), 20);
    ask(at("http://c:2381", 9), 20);
    assertThat(made).isEmpty();

    listening.put("https://c:2380", 9L);
    ask(at("http://c:2380", 9), 8);
    assertThat(made.getFirst().getAdd().getPeerUrlsList()).isEqualTo(recorded);
  }

  @Test
  void memberWithDataIsNotMovedOnItsOwnWord() {
    var moved = member(3, "c").withPeerUrls(List.of("http://10.0.0.9:2380"));

    assertThat(ask(new Returning(moved, List.of()), 20)).contains("keelson member update 3");
    assertThat(made).isEmpty();
  }

  /** Its directory was away while another one took the place of the id that it had lost. */
  @Test
  void laterIdOfTheSameMemberIsReplacedToo() {
    table = table.without(3).with(member(Lineage.next(3, true, 1L << 40), "c"));
    long id = Lineage.next(3, true, 1L << 41);

    assertThat(ask(without(id, "c", 3L), 8)).isEmpty();

    assertThat(table.members()).extracting(Member::id).containsExactly(1L, 2L, id);
  }

  /** Makes each change at once. */
  private final class Log implements MembershipLog {
    @Override
    public void change(
        MemberChange change, Configuration target, Completion<ApplyResult> completion) {
      made.add(change);
      table =
          switch (change.getChangeCase()) {
            case ADD -> table.with(MemberTableCodec.decode(change.getAdd()));
            case REMOVE -> table.without(change.getRemove());
            default -> throw new AssertionError(change);
          };
      completion.complete(new Outcome.Success<>(new ApplyResult.MembersChanged(table)));
    }
  }

  private final class Leader implements Replica {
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
      throw new AssertionError();
    }

    @Override
    public RaftStatus status() {
      return new RaftStatus(
          1, role, 5, leader, 9, 9, 9, 9, Configuration.ofVoters(Set.of(1L)), false);
    }
  }
}
