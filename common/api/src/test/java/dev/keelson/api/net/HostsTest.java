package dev.keelson.api.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostsTest {
  @ParameterizedTest
  @CsvSource({
    "fe80::1%25v0, fe80::1%v0",
    "[fe80::1%2525]:1, [fe80::1%25]:1",
    "[fe80::1%25]:1, [fe80::1%25]:1",
    "fe80::1%25, fe80::1%25",
    "fe80::1%v0, fe80::1%v0",
    "member.test, member.test"
  })
  void decodesOnlyAnEscapedZone(String written, String decoded) {
    assertThat(Hosts.decodeZone(written)).isEqualTo(decoded);
  }
}
