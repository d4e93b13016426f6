package dev.keelson.server.state.auth;

import static dev.keelson.server.state.auth.TestStates.state;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PublishedAuthStateTest {
  private final PublishedAuthState published = new PublishedAuthState(state(3, false));

  @Test
  void usersMayBePreparedWhileNobodyIsAskedWhoTheyAre() {
    var first = published.current();
    published.announce(state(4, false));
    published.announce(state(5, false));

    assertThat(published.isCurrent(first)).isTrue();
  }

  @Test
  @Tag("I21")
  @Tag("AU38")
  void everyChangeCountsOnceUsersAreAsked() {
    published.announce(state(4, true));
    assertThat(published.isCurrent(state(3, false))).isFalse();
    assertThat(published.isCurrent(state(4, true))).isTrue();

    published.announce(state(5, true));
    assertThat(published.isCurrent(state(4, true))).isFalse();
  }

  /** Some of what was readable in between was not allowed for all callers. */
  @Test
  @Tag("I21")
  void whoWasJudgedBeforeUsersWereAskedIsJudgedAnewAfterwards() {
    published.announce(state(4, true));
    published.announce(state(5, false));
    published.announce(state(6, false));

    assertThat(published.isCurrent(state(3, false))).isFalse();
    assertThat(published.isCurrent(state(4, true))).isFalse();
    assertThat(published.isCurrent(state(5, false))).isTrue();
  }
}
