package dev.keelson.server.state.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import at.favre.lib.crypto.bcrypt.BCrypt;
import dev.keelson.machine.testing.SeededRandom;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("AU11")
class PasswordsTest {
  private final Passwords passwords = new Passwords(4, new SeededRandom(1));

  @Test
  void aHashIsRightForItsPasswordOnly() {
    String hash = passwords.hash("secret");
    assertThat(hash).startsWith("$2a$04$").hasSize(60);
    assertThat(passwords.matches("secret", hash)).isTrue();
    assertThat(passwords.matches("Secret", hash)).isFalse();
    assertThat(passwords.matches("", hash)).isFalse();
    assertThat(passwords.hash("secret")).as("each has a salt of its own").isNotEqualTo(hash);
  }

  @Test
  void theEmptyPasswordIsOneToo() {
    assertThat(passwords.matches("", passwords.hash(""))).isTrue();
    assertThat(passwords.matches("", "")).as("no hash lets nobody in").isFalse();
  }

  @Test
  void newPasswordsAreLimitedTo72Bytes() {
    String longest = "x".repeat(72);
    String hash = passwords.hash(longest);
    assertThat(passwords.matches(longest, hash)).isTrue();
    assertThat(passwords.matches("x".repeat(71), hash)).isFalse();
    assertThat(Passwords.isTooLong(longest)).isFalse();
    assertThat(Passwords.isTooLong(longest + "x")).isTrue();
    assertThat(Passwords.isTooLong("\u00e4".repeat(37))).as("74 bytes").isTrue();
  }

  /** Hashes of other programs: in all forms, and with another cost. */
  @Test
  void hashesOfOthersAreUnderstood() {
    String ofOpenBsd = "$2a$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW";
    assertThat(passwords.matches("U*U", ofOpenBsd)).isTrue();
    assertThat(passwords.matches("U*U", ofOpenBsd.replace("$2a", "$2b"))).isTrue();
    assertThat(passwords.matches("U*U", ofOpenBsd.replace("$2a", "$2y"))).isTrue();
    assertThat(passwords.matches("U*V", ofOpenBsd)).isFalse();
  }

  /** Otherwise a fast answer would show that the user does not exist. */
  @Test
  void forNobodyAHashIsComputedToo() {
    assertThatCode(() -> passwords.takeAsLong("x")).doesNotThrowAnyException();
    assertThatCode(() -> passwords.takeAsLong("x".repeat(73))).doesNotThrowAnyException();
  }

  @Test
  void whatIsNoHashIsNobodysPassword() {
    for (var text : new String[] {"x", "$2a$", "$2a$05$short", "plain secret"}) {
      assertThat(passwords.matches("x", text)).isFalse();
    }
  }

  /** etcd 3.4 accepts a password of any length, and hashes its first 72 bytes. */
  @Test
  void loginComparesTheFirst72Bytes() {
    String hash = passwords.hash("x".repeat(72));
    assertThat(passwords.matches("x".repeat(96), hash)).isTrue();
    assertThat(passwords.matches("x".repeat(71) + "y".repeat(25), hash)).isFalse();
    assertThat(passwords.matches("x".repeat(96), passwords.hash("x".repeat(71)))).isFalse();
    assertThat(passwords.matches("x".repeat(96), "")).isFalse();
  }

  @Test
  void the72ndByteMayBeInsideACharacter() {
    String password = "x" + "\u00e4".repeat(40);
    byte[] hash = BCrypt.withDefaults().hash(4, Arrays.copyOf(password.getBytes(UTF_8), 72));
    assertThat(passwords.matches(password, new String(hash, UTF_8))).isTrue();
  }
}
