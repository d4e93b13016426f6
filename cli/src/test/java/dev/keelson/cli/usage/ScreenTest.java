package dev.keelson.cli.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ScreenTest {
  @Test
  void aFrameNeitherWrapsNorScrolls() {
    String frame = new Screen(3, 10).frame(List.of("short", "/keys/long/17", "no space left"));

    assertThat(frame.replaceAll("\u001b\\[[HJK]", "")).isEqualTo("short\n/keys..17\n");
  }
}
