package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.KeelsonCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class CommandsPageTest {
  private static final Path PAGE =
      Path.of(System.getProperty("keelson.root"), "docs", "reference", "commands.md");
  private static final String BEGIN =
      "<!-- commands: written by CommandsPageTest, run it with -Dkeelson.rewrite=true -->\n";
  private static final String END = "<!-- end of commands -->\n";

  @Test
  void everyCommandStandsThereAsItIs() throws IOException {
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
    return new Commands(Program.KEELSON, new KeelsonCommands())
        .all().stream()
            .map(CommandsPageTest::row)
            .collect(Collectors.joining("\n", "| Command | Description |\n|---|---|\n", "\n"));
  }

  private static String row(CtlCommand command) {
    // What follows is a remark for the terminal.
    String arguments = command.synopsis().split(" {2,}", 2)[0].replace("|", "\\|");
    return "| `%s` | %s |".formatted((command.name() + " " + arguments).strip(), command.summary());
  }
}
