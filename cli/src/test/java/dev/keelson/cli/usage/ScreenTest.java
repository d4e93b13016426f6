package dev.keelson.cli.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ScreenTest {
  @Test
  void aFrameNeitherWrapsNorScrolls() {
    String frame = new Screen(3, 6).frame(List.of("short", "too long", "no space left"));

    assertThat(frame.replaceAll("\u001b\\[[HJK]", "")).isEqualTo("short\ntoo >\n");
  }
}
