package dev.keelson.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class FlagsPageTest {
  private static final Path PAGE =
      Path.of(System.getProperty("keelson.root"), "docs", "reference", "flags.md");
  private static final String BEGIN =
      "<!-- flags: written by FlagsPageTest, run it with -Dkeelson.rewrite=true -->\n";
  private static final String END = "<!-- end of flags -->\n";

  @Test
  void everyFlagStandsThereAsItIs() throws IOException {
    String page = Files.readString(PAGE);
    int from = page.indexOf(BEGIN) + BEGIN.length();
    int to = page.indexOf(END);
    if (Boolean.getBoolean("keelson.rewrite")) {
      Files.writeString(PAGE, page.substring(0, from) + table() + page.substring(to));
      return;
    }

    assertThat(page.substring(from, to)).isEqualTo(table());
  }

  private static String table() {
    return Arrays.stream(Flag.values())
        .filter(flag -> flag.section() != Section.HIDDEN)
        .map(FlagsPageTest::row)
        .collect(Collectors.joining("\n", "| flag | default | meaning |\n|---|---|---|\n", "\n"));
  }

  private static String row(Flag flag) {
    boolean hasDefault = !flag.isCommandLineOnly() && !flag.defaultText().isEmpty();
    String meaning = flag.meaning().replace("<", "&lt;").replace("|", "\\|");
    return "| `--%s` | %s | %s |"
        .formatted(flag.flagName(), hasDefault ? "`" + flag.defaultText() + "`" : "", meaning);
  }
}
