package dev.keelson.simulation;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.api.peer.Ping;
import dev.keelson.simulation.SlowMemberRun.Trouble;
import dev.keelson.testing.Seeds;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One slow member is invisible to clients, and members that are all slow keep theirs. */
@Tag("I35")
@Tag("DK-shed")
@Tag("full")
@Tag("safety")
class SlowMemberTest {
  private final QuietLogs quiet = new QuietLogs();

  @AfterEach
  void loudAgain() {
    quiet.close();
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void clientsMeetTheirBounds(Trouble trouble) {
    for (long seed : Seeds.of(SlowMemberTest.class, 1, 10).toArray()) {
      new SlowMemberRun(seed, trouble, false, Planted.NOTHING).run();
      if (!trouble.isUniform() && trouble != Trouble.PARTIAL_PARTITION) {
        new SlowMemberRun(seed, trouble, true, Planted.NOTHING).run();
      }
    }
  }

  @Test
  void findsMembersThatIgnoreTheLagOfTheirPeers() {
    var run = hearing(Trouble.ALL_STORES_HANG, pace -> pace.toBuilder().clearLagMillis().build());

    assertThatThrownBy(run::run).hasMessageContaining("no slower than its peers");
  }

  @Test
  void findsAMemberThatNeverSheds() {
    var run = hearing(Trouble.HUNG_STORE, pace -> pace.toBuilder().setLeaderless(true).build());

    assertThatThrownBy(run::run).hasMessageContaining("the watch is silent");
  }

  private static SlowMemberRun hearing(Trouble trouble, UnaryOperator<Ping.Pace> mistake) {
    var planted =
        new Planted() {
          @Override
          public Ping heard(Ping sound) {
            return sound.toBuilder().setPace(mistake.apply(sound.getPace())).build();
          }
        };
    return new SlowMemberRun(1, trouble, false, planted);
  }
}
