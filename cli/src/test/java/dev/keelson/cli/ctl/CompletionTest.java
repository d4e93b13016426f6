package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.KeelsonCommands;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripts for shells, tried in bash. */
class CompletionTest {
  /** Completes the last word of a line that is given as arguments. */
  private static final String COMPLETE =
      "\nCOMP_WORDS=(\"$@\"); COMP_CWORD=$(($# - 1)); _etcdctl etcdctl; echo \"${COMPREPLY[*]}\"";

  @ParameterizedTest
  @CsvSource({
    "al, alarm",
    "user grant, grant-role",
    "-w json lease l, list",
    "get a --keys, --keys-only",
    "get a --cace, --cacert",
    "lease --dial, ''",
    "unheard-of x, ''"
  })
  void aWordIsCompletedFromThoseBeforeIt(String line, String completed)
      throws IOException, InterruptedException {
    var words = new ArrayList<>(List.of("bash", "-c"));
    words.add(
        new Completion(Program.ETCDCTL, new Commands(Program.ETCDCTL, new KeelsonCommands())).bash()
            + COMPLETE);
    words.addAll(List.of("complete", "etcdctl"));
    words.addAll(List.of(line.split(" ")));
    Process bash = new ProcessBuilder(words).redirectErrorStream(true).start();
    String said = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(bash.waitFor()).isZero();
    assertThat(said.strip()).isEqualTo(completed);
  }

  @ParameterizedTest
  @ValueSource(strings = {"bash", "zsh", "fish", "powershell"})
  void everyShellKnowsEveryCommand(String shell) {
    Run script = Run.of("completion " + shell, Map.of());

    assertThat(script.exitCode()).isZero();
    for (CtlCommand command : new Commands(Program.KEELSON, new KeelsonCommands()).all()) {
      assertThat(script.said()).contains("'keelson " + command.name() + "'");
    }
  }

  @Test
  void anotherShellIsRefused() {
    assertThat(Run.of("completion tcsh", Map.of()))
        .isEqualTo(
            new Run(1, "Error: completion command needs one of bash, zsh, fish, powershell\n"));
  }
}
