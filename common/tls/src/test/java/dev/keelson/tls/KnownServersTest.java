package dev.keelson.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which verdicts are still believed by the next command. */
class KnownServersTest {
  private static final Instant NOW = Instant.parse("2026-06-01T00:00:00Z");
  private static final Instant END = NOW.plusSeconds(100);
  private static final byte[] AUTHORITIES = bytes("authorities");

  @TempDir private Path home;

  private static byte[] bytes(String text) {
    return text.getBytes(US_ASCII);
  }

  private static byte[][] chain(String... certificates) {
    return Arrays.stream(certificates).map(KnownServersTest::bytes).toArray(byte[][]::new);
  }

  private KnownServers at(Instant now, byte[] authorities) {
    return KnownServers.read(home, authorities, InstantSource.fixed(now));
  }

  private KnownServers now() {
    return at(NOW, AUTHORITIES);
  }

  private Path file() throws IOException {
    try (var files = Files.list(home.resolve(".cache/keelson"))) {
      return files.toList().get(0);
    }
  }

  @Test
  void aServerIsKnownByAllThatWasJudged() {
    assertThat(now().any()).isFalse();
    now().add("m1", chain("a", "b"), END);
    now().add("m2", chain("c"), END);

    assertThat(now().any()).isTrue();
    assertThat(now().knows("m1", chain("a", "b"))).isTrue();
    assertThat(now().knows("m2", chain("c"))).isTrue();
    assertThat(now().knows("m2", chain("a", "b"))).isFalse();
    assertThat(now().knows("m1", chain("a"))).isFalse();
    assertThat(now().knows("m1", chain("a", "x"))).isFalse();
    assertThat(at(NOW, bytes("others")).any()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"-1, false", "0, true", "99, true", "100, false"})
  void aVerdictHoldsWhileTheChainIsValid(long seconds, boolean known) {
    now().add("m1", chain("a"), END);

    assertThat(at(NOW.plusSeconds(seconds), AUTHORITIES).knows("m1", chain("a"))).isEqualTo(known);
  }

  /** Their hashes, by which files are named, are equal. */
  @Test
  void authoritiesAreComparedByTheirContent() {
    at(NOW, bytes("Aa")).add("m1", chain("a"), END);

    assertThat(Arrays.hashCode(bytes("Aa"))).isEqualTo(Arrays.hashCode(bytes("BB")));
    assertThat(at(NOW, bytes("BB")).any()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"rw-rw----, rwx------", "rw-----w-, rwx------", "rw-------, rwxrwx---"})
  void whatOthersMightHaveWrittenIsNotBelieved(String ofFile, String ofDirectory)
      throws IOException {
    now().add("m1", chain("a"), END);
    assertThat(now().any()).isTrue();

    Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString(ofFile));
    Files.setPosixFilePermissions(file().getParent(), PosixFilePermissions.fromString(ofDirectory));

    assertThat(now().any()).isFalse();
  }

  @Test
  void aDamagedFileMakesNobodyKnown() throws IOException {
    now().add("m1", chain("a"), END);
    byte[] whole = Files.readAllBytes(file());
    for (int length = 0; length < whole.length; length++) {
      Files.write(file(), Arrays.copyOf(whole, length));
      assertThat(now().any()).as("%d bytes", length).isFalse();
    }
    now().add("m1", chain("a"), END);
    assertThat(now().any()).isTrue();
  }

  @Test
  void theOldestAreForgotten() {
    for (int i = 0; i <= KnownServers.MAX_SERVERS; i++) {
      now().add("m" + i, chain("a"), END);
    }

    assertThat(now().knows("m0", chain("a"))).isFalse();
    assertThat(now().knows("m1", chain("a"))).isTrue();
  }

  @Test
  void aUserWithoutAHomeIsServedToo() {
    home = Path.of("/dev/null/none");

    now().add("m1", chain("a"), END);

    assertThat(now().any()).isFalse();
  }
}
