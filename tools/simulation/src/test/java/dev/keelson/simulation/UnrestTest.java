package dev.keelson.simulation;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** A few elections and snapshots of a member are allowed, endless ones are not. */
class UnrestTest {
  private final Unrest unrest = new Unrest();

  @Test
  void aSixthElectionIsOneTooMany() {
    times(5, () -> unrest.stands(1));
    unrest.stands(2);
    assertThatCode(unrest::check).doesNotThrowAnyException();

    unrest.stands(1);

    assertThatThrownBy(unrest::check).hasMessageContaining("1 started an election 6 times");
  }

  @Test
  void aThirdSnapshotIsOneTooMany() {
    times(2, () -> unrest.installs(1));
    assertThatCode(unrest::check).doesNotThrowAnyException();

    unrest.installs(1);

    assertThatThrownBy(unrest::check).hasMessageContaining("1 took a snapshot 3 times");
  }

  @Test
  void whatWasBeforeTheHealingDoesNotCount() {
    times(9, () -> unrest.stands(1));
    unrest.begin();

    assertThatCode(unrest::check).doesNotThrowAnyException();
  }

  private static void times(int count, Runnable action) {
    for (int time = 0; time < count; time++) {
      action.run();
    }
  }
}
