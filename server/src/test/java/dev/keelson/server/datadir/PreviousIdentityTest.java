package dev.keelson.server.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("MB-rejoin")
class PreviousIdentityTest {
  private static final List<String> HERE = List.of("http://c:2380");
  private static final List<String> CLIENTS = List.of("http://c:2379");
  private static final Member A = new Member(1, "a", List.of("http://a:2380"), CLIENTS, false, 1);

  private static MemberTable with(Member... others) {
    var table = new MemberTable(7, List.of(A));
    for (var member : others) {
      table = table.with(member);
    }
    return table;
  }

  @Test
  void aMemberIsKnownByItsName() {
    var there = new Member(3, "c", List.of("http://elsewhere:2380"), CLIENTS, false, 3);

    assertThat(PreviousIdentity.of(with(there), "c", HERE))
        .contains(new PreviousIdentity(List.of(3L), true));
    assertThat(PreviousIdentity.of(with(there), "d", HERE)).isEmpty();
  }

  @Test
  void aMemberThatNeverRanHasNothingToLose() {
    var added = new Member(4, "", HERE, List.of(), true, 0);

    assertThat(PreviousIdentity.of(with(added), "c", HERE)).isEmpty();
  }

  /** The operator replaces it: the empty directory is for the new one. */
  @Test
  void aMemberThatWasAddedForThisStartIsNotThatOfTheName() {
    var lost = new Member(3, "c", HERE, CLIENTS, false, 3);
    var added = new Member(4, "", HERE, List.of(), true, 0);

    assertThat(PreviousIdentity.of(with(lost, added), "c", HERE)).isEmpty();
  }

  @Test
  void aLearnerStaysOneUnlessItWasComingBack() {
    var learner = new Member(3, "c", HERE, CLIENTS, true, 3);
    var comingBack = new Member(3, "c", HERE, List.of(), true, 3);

    assertThat(PreviousIdentity.of(with(learner), "c", HERE))
        .contains(new PreviousIdentity(List.of(3L), false));
    assertThat(PreviousIdentity.of(with(comingBack), "c", HERE))
        .contains(new PreviousIdentity(List.of(3L), true));
  }

  @Test
  void voterThatLosesItsDataAgainBeforeItsPromotionStillVotes() {
    for (boolean voted : new boolean[] {true, false}) {
      long id = Lineage.next(3, voted, -1);
      var table = with(new Member(id, "c", HERE, CLIENTS, true, 4)).without(3);

      assertThat(PreviousIdentity.of(table, "c", HERE))
          .contains(new PreviousIdentity(List.of(id), voted));
    }
  }

  @Test
  void ofTwoMembersWithOneNameOnlyThoseAtThisAddressAreMeant() {
    var lost = new Member(3, "c", HERE, CLIENTS, false, 3);
    var lostAgain = new Member(4, "c", HERE, List.of(), true, 4);
    var other = new Member(5, "c", List.of("http://d:2380"), CLIENTS, false, 5);

    assertThat(PreviousIdentity.of(with(lost, lostAgain), "c", HERE))
        .contains(new PreviousIdentity(List.of(3L, 4L), true));
    assertThat(PreviousIdentity.of(with(lost, other), "c", HERE)).isEmpty();
  }
}
