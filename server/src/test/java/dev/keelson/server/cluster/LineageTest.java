package dev.keelson.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LineageTest {
  private static final long LOST = 0x11;

  @ParameterizedTest(name = "voter: {0}")
  @ValueSource(booleans = {true, false})
  void replacementSucceedsAVoterBeforeAndAfterTheOldIdIsRemoved(boolean voter) {
    long id = Lineage.next(LOST, voter, -1);
    var both = new MemberTable(1, List.of(member(LOST, !voter), member(id, true)));
    var replaced = new MemberTable(1, 2, List.of(member(id, true)), Set.of(LOST), List.of());
    var added = new MemberTable(1, List.of(member(0x22, false), member(id, true)));

    assertThat(Lineage.succeedsVoter(both, id)).isEqualTo(voter);
    assertThat(Lineage.succeedsVoter(replaced, id)).isEqualTo(voter);
    assertThat(Lineage.succeedsVoter(added, id)).isFalse();
  }

  private static Member member(long id, boolean learner) {
    return new Member(id, "m", List.of("http://127.0.0.1:2380"), List.of(), learner);
  }
}
