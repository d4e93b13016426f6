package dev.keelson.server.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.Role;
import dev.keelson.raft.ScriptedMember;
import org.junit.jupiter.api.Test;

final class LeaderlessLogTest {
  private static final long SECOND = 1_000_000_000;

  private boolean isAside;
  private final LeaderlessLog log = new LeaderlessLog(SECOND, () -> isAside);

  private boolean tick(long leader, long seconds) {
    var status =
        new RaftStatus(1, Role.FOLLOWER, 1, leader, 0, 0, 0, 0, ScriptedMember.votersTo(3), false);
    return log.tick(status, seconds * SECOND);
  }

  @Test
  void itIsSaidOnceAnElectionThatGoesWellWouldBeOverAndThenNowAndThen() {
    assertThat(tick(0, 10)).isFalse();
    assertThat(tick(0, 12)).isFalse();
    assertThat(tick(0, 13)).isTrue();
    assertThat(tick(0, 14)).isFalse();
    assertThat(tick(0, 42)).isFalse();
    assertThat(tick(0, 43)).isTrue();
  }

  /** For want of room on its disk: the others have a leader. */
  @Test
  void aMemberThatStandsAsideSaysNothing() {
    isAside = true;
    assertThat(tick(0, 10)).isFalse();
    assertThat(tick(0, 20)).isFalse();

    isAside = false;
    assertThat(tick(0, 21)).isFalse();
    assertThat(tick(0, 24)).isTrue();
  }

  @Test
  void aLeaderEndsIt() {
    assertThat(tick(0, 10)).isFalse();
    assertThat(tick(2, 12)).isFalse();
    assertThat(tick(0, 13)).isFalse();
    assertThat(tick(0, 16)).isTrue();
  }
}
