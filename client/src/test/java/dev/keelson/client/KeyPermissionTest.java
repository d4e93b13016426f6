package dev.keelson.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.api.status.StatusCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("safety")
class KeyPermissionTest {
  private static final String DENIED = "etcdserver: permission denied";

  private long seconds;
  private final KeyPermission permission =
      new KeyPermission(() -> "it", () -> Duration.ofSeconds(seconds).toNanos());

  private String deny() {
    throw new AccessDeniedException(StatusCode.PERMISSION_DENIED, DENIED);
  }

  @Test
  void deniedCallsPauseForUpToAMinuteAndNoticeAGrant() {
    var tried = new ArrayList<Long>();
    for (; seconds < 243; seconds++) {
      Supplier<String> call =
          () -> {
            tried.add(seconds);
            return deny();
          };
      assertThat(permission.ifGranted(call, () -> "without")).isEqualTo("without");
    }

    assertThat(tried).containsExactly(0L, 1L, 3L, 7L, 15L, 31L, 63L, 123L, 183L);
    assertThat(permission.ifGranted(() -> "with", () -> "without")).isEqualTo("with");
    permission.ifGranted(this::deny, () -> "without");
    assertThat(permission.remainingPause()).hasSeconds(1);
  }

  @Test
  void requiredCallsAreNeverSkippedAndDoNotExtendThePause() {
    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() -> permission.require(this::deny))
          .hasMessage(DENIED + ": the user needs it");
    }

    assertThat(permission.remainingPause()).hasSeconds(1);
    assertThat(permission.require(() -> "with")).isEqualTo("with");
    assertThat(permission.remainingPause()).isZero();
  }

  @Test
  void backgroundCallsFailWithoutACallDuringAPause() {
    Supplier<String> granted = () -> "with";
    assertThatThrownBy(() -> permission.requireUnlessPaused(this::deny))
        .hasMessageContaining("needs");
    assertThatThrownBy(() -> permission.requireUnlessPaused(granted)).hasMessageContaining("needs");

    seconds++;

    assertThat(permission.requireUnlessPaused(granted)).isEqualTo("with");
  }

  @Test
  void blockOfAQuotaIsNoMissingPermission() {
    var block = new AccessDeniedException(StatusCode.PERMISSION_DENIED, "blocked by the quota");
    Supplier<String> blocked =
        () -> {
          throw block;
        };

    assertThatThrownBy(() -> permission.require(blocked)).isSameAs(block);
    assertThatThrownBy(() -> permission.ifGranted(blocked, () -> "without")).isSameAs(block);
  }

  @Test
  void otherFailuresCauseNoPause() {
    var login = new AccessDeniedException(StatusCode.INVALID_ARGUMENT, "authentication failed");
    Supplier<String> failedLogin =
        () -> {
          throw login;
        };

    assertThatThrownBy(() -> permission.require(failedLogin)).isSameAs(login);
    assertThatThrownBy(() -> permission.ifGranted(failedLogin, () -> "without")).isSameAs(login);
    assertThatThrownBy(() -> permission.ifGranted(this::deny, this::deny)).hasMessage(DENIED);
    assertThat(permission.remainingPause()).isZero();
  }
}
