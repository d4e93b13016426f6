package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.KeelsonCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class HelpTest {
  @ParameterizedTest
  @EnumSource(Program.class)
  void everyCommandHasAnExampleWithFlagsThatItAccepts(Program program) throws CtlException {
    for (CtlCommand command : new Commands(program, new KeelsonCommands()).all()) {
      String start = "  " + program.text() + " " + command.name();
      var examples =
          new Help(program).of(command).lines().filter(line -> line.startsWith(start)).toList();
      assertThat(examples).as(command.name()).isNotEmpty();
      var flags = new ArrayList<>(command.flags());
      flags.addAll(GlobalFlags.of(program));
      for (String example : examples) {
        var _ = Arguments.parse(List.of(example.substring(start.length()).split(" ")), flags);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"ls, tree", "rm, del", "set, put", "exprot, export", "banana,", "xx,"})
  void suggestionIsASynonymOrACloseMatch(String typed, String suggested) {
    assertThat(Ctl.suggestion(typed, Ctl.commands(new KeelsonCommands())))
        .isEqualTo(Optional.ofNullable(suggested));
  }

  @Test
  void helpListsOnlyTheFormatsOfItsCommand() {
    assertThat(Run.of("log --help", Map.of()).said()).contains("output format: simple, json (");
  }
}
