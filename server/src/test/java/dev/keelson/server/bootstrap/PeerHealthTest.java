package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.replication.transport.MemberQuery;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Member 1 of five is corrupt. */
class PeerHealthTest {
  private final Map<String, MemberQuery.Answer> responses = new HashMap<>();
  private final MemberTable table =
      new MemberTable(7, LongStream.rangeClosed(1, 5).mapToObj(PeerHealthTest::member).toList());

  @Test
  void repairNeedsAMajorityThatKnowsOfNoCorruption() {
    respond(2, 2, Optional.empty());
    respond(3, 3, Optional.empty());
    respond(4, 4, Optional.of(NotReadyReason.Code.CORRUPT.with("/data")));
    assertThat(obstacle()).contains("a repair requires 3 other healthy voters, but found 2");

    respond(5, 5, Optional.empty());
    assertThat(obstacle()).isEmpty();
  }

  @Test
  void repairWaitsForAnotherMembersRejoin() {
    LongStream.of(2, 3, 4).forEach(id -> respond(id, id, Optional.empty()));
    respond(5, Lineage.next(5, true, -1), Optional.empty());

    assertThat(obstacle()).contains("member m5 must finish its rejoin first");
  }

  private Optional<String> obstacle() {
    return new PeerHealth(responses).obstacleToRepair(table, 1);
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
