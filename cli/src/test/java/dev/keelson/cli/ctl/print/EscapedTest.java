package dev.keelson.cli.ctl.print;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class EscapedTest {
  private static String text(int... letters) {
    return new String(letters, 0, letters.length);
  }

  @Test
  void controlAndDirectionCharactersAreEscaped() {
    String text = text(0x1b, 0x7f, 0x9b, 0x202e, 0x2066, 0x200b, 0x2028, 0xe0041, '\r', 0);
    String escaped = "\\x1b\\x7f\\u009b\\u202e\\u2066\\u200b\\u2028\\U000e0041\\r\\x00";

    assertThat(Escaped.line(text)).isEqualTo(escaped);
    assertThat(Escaped.block(text)).isEqualTo(escaped);
  }

  @Test
  void bytesThatAreNotUtf8AreEscaped() {
    assertThat(Escaped.line(ByteString.fromHex("619bffc3a9"))).isEqualTo("a\\x9b\\xffé");
  }

  @Test
  void onlyBlocksKeepLineFeedsTabsAndBackslashes() {
    assertThat(Escaped.line("日\n\t\\n")).isEqualTo("日\\n\\t\\\\n");
    assertThat(Escaped.block("日\n\t\\n")).isEqualTo("日\n\t\\n");
  }

  @Test
  void jsonUsesOnlyItsOwnEscapes() {
    assertThat(Escaped.json(text('"', 0x9b, 0x202e, 0xe0041, 0xdcff, 0x1f600, '"')))
        .isEqualTo("\"\\u009b\\u202e\\udb40\\udc41\\ufffd" + text(0x1f600) + "\"");
  }
}
