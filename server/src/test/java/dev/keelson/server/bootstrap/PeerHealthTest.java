package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.replication.transport.MemberQuery;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Member 1 of five is corrupt, or empty. */
class PeerHealthTest {
  private final Map<String, MemberQuery.Answer> responses = new HashMap<>();
  private final MemberTable table =
      new MemberTable(7, LongStream.rangeClosed(1, 5).mapToObj(PeerHealthTest::member).toList());

  @Test
  void rejoinNeedsAMajorityThatKnowsOfNoCorruption() {
    respond(2, 2, Optional.empty());
    respond(3, 3, Optional.empty());
    respond(4, 4, Optional.of(NotReadyReason.Code.CORRUPT.with("/data")));
    assertThat(obstacle()).contains("a rejoin requires 3 other healthy voters, but found 2");

    respond(5, 5, Optional.empty());
    assertThat(obstacle()).isEmpty();
  }

  @Test
  void storeComesOnlyFromAPeerThatKnowsThisDiskAndReachesTheWal() {
    offer(2, table, 10);
    offer(3, table, 30);
    offer(4, table.with(member(1).withIncarnation(99)), 40);
    offer(5, table, 9);

    assertThat(new PeerHealth(responses).sources(new ServerIdentity(7, 1, 1), 10))
        .extracting(PeerHealth.Source::id)
        .containsExactly(3L, 2L);
  }

  private void offer(long peer, MemberTable known, long index) {
    responses.put(
        member(peer).peerUrls().getFirst(),
        new MemberQuery.Answer(peer, known, Optional.empty(), Optional.empty(), 0, index));
  }

  @Test
  void rejoinWaitsForAnotherMembersRejoin() {
    LongStream.of(2, 3, 4).forEach(id -> respond(id, id, Optional.empty()));
    respond(5, Lineage.next(5, true, -1), Optional.empty());

    assertThat(obstacle()).contains("member m5 must finish its rejoin first");
  }

  /** Each digit is a peer that responds, or the leader of that peer's term. Member 2 campaigns. */
  @ParameterizedTest
  @Tag("MB-id")
  @Tag("safety")
  @CsvSource({
    "2, 2, 0, true",
    "3, 23, 00, true",
    "3, 2, 2, true",
    "3, 2, 0, false",
    "3, 2, 3, false",
    "3, '', '', false",
    "4, 23, 00, true",
    "4, 2, 2, false",
    "5, 2345, 0000, true",
    "5, 23, 22, true",
    "5, 234, 000, false",
    "5, 234, 205, false",
    "5, 234, 022, false"
  })
  void emptyMemberVotesOnlyIfNoAbsentVoterCanDependOnAnEarlierDisk(
      int voters, String peers, String leaders, boolean votes) {
    var known = withoutFirst(voters);
    for (int i = 0; i < peers.length(); i++) {
      int peer = peers.charAt(i) - '0';
      respond(peer, peer, known, leaders.charAt(i) - '0');
    }

    assertThat(obstacleToVote().isEmpty()).isEqualTo(votes);
  }

  @Test
  void emptyMemberDoesNotVoteIfAPeerKnowsAnotherDisk() {
    respond(2, 2, withoutFirst(3), 2);
    respond(3, 3, withoutFirst(3).with(member(1).withIncarnation(99)), 2);

    assertThat(obstacleToVote()).contains("a peer knows it with another data directory");
  }

  @Test
  void rejoiningProcessDoesNotSpeakForTheVoterThatItWas() {
    respond(2, 2, withoutFirst(3), 0);
    respond(3, Lineage.next(3, true, -1), withoutFirst(3).atBirth(), 0);

    assertThat(obstacleToVote()).contains("only m3 at http://m3:2380 can rule that out");
  }

  /** Nobody has met member 1. */
  private static MemberTable withoutFirst(int voters) {
    return new MemberTable(
            7, LongStream.rangeClosed(2, voters).mapToObj(PeerHealthTest::member).toList())
        .with(new Member(1, "", member(1).peerUrls(), List.of(), false));
  }

  private Optional<String> obstacleToVote() {
    return new PeerHealth(responses).obstacleToFirstVote(new ServerIdentity(7, 1, 1), 2);
  }

  private void respond(long member, long processId, MemberTable known, long termLeader) {
    responses.put(
        member(member).peerUrls().getFirst(),
        new MemberQuery.Answer(
            processId, known, Optional.empty(), Optional.empty(), termLeader, 0));
  }

  private Optional<String> obstacle() {
    return new PeerHealth(responses).obstacleToRejoin(table, 1);
  }

  private void respond(long member, long processId, Optional<NotReadyReason> reason) {
    responses.put(
        member(member).peerUrls().getFirst(), new MemberQuery.Answer(processId, table, reason));
  }

  private static Member member(long id) {
    return new Member(
        id,
        "m" + id,
        List.of("http://m" + id + ":2380"),
        List.of("http://m" + id + ":2379"),
        false,
        id);
  }
}
