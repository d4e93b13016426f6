package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.storage.mvcc.engine.EngineException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("DK-repair")
class RefutedErrorsTest {
  private final RefutedErrors errors = new RefutedErrors();

  @Test
  void twoDifferentErrorsCondemnNoStoreButAThirdDoes() {
    assertThat(condemns(0, "block 1")).isFalse();
    assertThat(condemns(9, "block 2")).isFalse();
    assertThat(condemns(18, "block 3")).isTrue();
  }

  @Test
  void sameErrorCondemnsTheStoreWithinTenMinutes() {
    assertThat(condemns(0, "block 1")).isFalse();
    assertThat(condemns(10, "block 1")).isFalse();
    assertThat(condemns(19, "block 1")).isTrue();
    assertThat(condemns(19, "block 1")).as("before each attempt to repair").isTrue();
  }

  @Test
  void readErrorsDoNotCount() {
    for (int i = 0; i < 3; i++) {
      assertThat(errors.condemnsOrRecords(EngineException.unreadable("EIO"), 0, 0)).isFalse();
    }
  }

  private boolean condemns(int minute, String message) {
    long nanos = Duration.ofMinutes(minute).toNanos();
    return errors.condemnsOrRecords(EngineException.damaged(message), nanos, nanos);
  }
}
