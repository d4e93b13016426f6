package dev.keelson.bench.suite;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class ProgressTest {
  private final StringWriter text = new StringWriter();

  @Test
  void terminalShowsWhatRunsBelowTheLines() {
    try (var progress = new Progress(new PrintWriter(text), true, () -> 0)) {
      progress.running("puts", 125);
      progress.say("gets 9/s");
    }

    // Drawn anew each second.
    assertThat(text.toString().replace("\r\u001b[K", "^"))
        .matches("(\\^puts  2:05 left)+\\^gets 9/s\n(\\^puts  2:05 left)+\\^");
  }

  @Test
  void fileGetsLinesAlone() {
    try (var progress = new Progress(new PrintWriter(text), false, () -> 0)) {
      progress.running("puts", 125);
      progress.say("gets 9/s");
    }

    assertThat(text.toString()).isEqualTo("gets 9/s\n");
  }
}
