package dev.keelson.server;

import static dev.keelson.server.PeerMessageRouter.mayKnowMore;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.Role;
import dev.keelson.raft.membership.Configuration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The log of member 1 holds version 4 of the members. */
@Tag("TL-member")
class PeerMessageRouterTest {
  private static RaftStatus ledBy(long leader) {
    var members = new Configuration(4, List.of(1L, 2L, 3L), List.of(), List.of(), List.of());
    var role = leader == 1 ? Role.LEADER : Role.FOLLOWER;
    return new RaftStatus(1, role, 5, leader, 9, 9, 9, 9, members, false);
  }

  @Test
  void leaderBelievesOnlyChangesThatAreInItsLog() {
    assertThat(mayKnowMore(ledBy(1), 3, 4)).isTrue();
    assertThat(mayKnowMore(ledBy(1), 3, 5)).isFalse();
    assertThat(mayKnowMore(ledBy(1), 3, -1)).isFalse();
  }

  @Test
  void followerBelievesOnlyItsLeaderWhileItHasOne() {
    assertThat(mayKnowMore(ledBy(2), 2, 5)).isTrue();
    assertThat(mayKnowMore(ledBy(2), 3, 5)).isFalse();
    assertThat(mayKnowMore(ledBy(0), 3, 5)).isTrue();
  }
}
