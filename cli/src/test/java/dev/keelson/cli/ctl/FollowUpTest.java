package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.print.RawText;
import org.junit.jupiter.api.Test;

class FollowUpTest {
  @Test
  void wordsAreQuotedForAShell() {
    assertThat(FollowUp.quoted("--to=14:05")).isEqualTo("--to=14:05");
    assertThat(FollowUp.quoted("")).isEqualTo("''");
    assertThat(FollowUp.quoted("/a/*/$(it's)")).isEqualTo("'/a/*/$(it'\\''s)'");
    assertThat(FollowUp.quoted(RawText.of(new byte[] {'a', 0x1b, '\'', (byte) 0xff})))
        .isEqualTo("$'a\\x1b\\x27\\xff'");
  }
}
