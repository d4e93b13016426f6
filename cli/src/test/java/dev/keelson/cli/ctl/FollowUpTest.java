package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.server.support.ShellCommand;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FollowUpTest {
  private static final List<String> PIECES =
      List.of(
          "a", "7", "/", "-", "--", " -- ", " ", "'", "\"", "\\", "`", "$(x)", "${x}", "%s", "*",
          "~", "#", ";", "!", "=", "{a,b}", "\n", "\n", "\r", "\t", "\033", "é");

  private static final String PRINTS_ITS_WORDS = "keelson() { printf '%s\\0' \"$@\" END; }\n";

  /** A word that is hard to quote; it may be empty, and need not be UTF-8. */
  static String anyWord(Random random) {
    var word = new StringBuilder();
    for (int left = random.nextInt(5); left > 0; left--) {
      word.append(
          random.nextInt(8) == 0
              ? RawText.of(new byte[] {(byte) (1 + random.nextInt(255))})
              : PIECES.get(random.nextInt(PIECES.size())));
    }
    return RawText.of(RawText.array(word.toString()));
  }

  private static FollowUp typed(String... flags) throws CtlException {
    return FollowUp.of(Arguments.parse(List.of(flags), Destination.flags(GlobalFlags.ALL)));
  }

  @Tag("full")
  @Tag("safety")
  @ParameterizedTest
  @ValueSource(strings = {"sh", "bash"})
  void shellPassesOperandsAndFlagsUnchanged(String shell) throws CtlException, IOException {
    var random = new Random(Seeds.one(FollowUpTest.class));
    var expected = new ArrayList<List<String>>();
    var script = new StringBuilder(PRINTS_ITS_WORDS);
    for (int round = 0; round < 150; round++) {
      var words = List.of(anyWord(random), anyWord(random), anyWord(random), anyWord(random));
      var command = ShellCommand.of("keelson put", words.subList(0, 2));
      String message = "Run " + command.with("--key=" + words.get(2)).inline() + " now";
      String line = Pasted.offered(typed("--cert=" + words.get(3)).in(message), "put");
      assertThat(line).matches("[ -~]*");
      script.append(line).append('\n');
      expected.add(words);
    }

    byte[] printed =
        new ProcessBuilder(shell, "-c", script.toString()).start().getInputStream().readAllBytes();

    var passed = new ArrayList<List<String>>();
    for (String call : RawText.of(printed).split("(?<=\0)END\0", 0)) {
      var words = List.of(call.split("\0", -1));
      var parsed = Arguments.parse(words.subList(1, words.size() - 1), GlobalFlags.ALL);
      var all = new ArrayList<>(parsed.words());
      all.addAll(List.of(parsed.text("key"), parsed.text("cert")));
      passed.add(all);
    }
    assertThat(passed).isEqualTo(expected);
  }

  @Test
  void wordWithAZeroByteBecomesAPlaceholder() {
    assertThat(ShellCommand.quote("/a\0b")).isEqualTo("TEXT_WITH_A_ZERO_BYTE");
  }

  @Test
  void secretsAreNeverRepeated() throws CtlException {
    assertThat(typed("--user=ann:pw", "--password=pw", "--auth-jwt-token=pw").in("`keelson top`"))
        .isEqualTo("`keelson top --user=ann --auth-jwt-token=TOKEN`");
  }

  @Test
  void commandGetsOnlyTheFlagsThatApplyToIt() throws CtlException {
    var followUp = typed("-d", "example.invalid", "--cacert=ca");
    String advice =
        List.of("top", "top --endpoints=a:1", "recover d", "migrate", "migrate a:1 --endpoints=OLD")
            .stream()
            .map(command -> "`keelson " + command + "`")
            .collect(Collectors.joining("\n"));

    assertThat(followUp.inAdvice(followUp.in(advice)).lines())
        .containsExactly(
            "`keelson top --discovery-srv=example.invalid --cacert=ca`",
            "`keelson top --endpoints=a:1 --cacert=ca`",
            "`keelson recover d`",
            "`keelson migrate`",
            "`keelson migrate a:1 --endpoints=OLD --dest-cacert=ca`");
  }

  @Test
  void commandForTheDestinationHasItsFlags() throws CtlException {
    var flags = List.of("--endpoints=old:1", "--cacert=old", "--user=ann:pw", "--dest-cacert=new");
    var arguments = Arguments.parse(flags, Destination.flags(GlobalFlags.ALL));
    var source = FollowUp.of(arguments);

    String message = source.ofDestination(arguments, List.of("new:1")).in("`keelson doctor`");

    assertThat(source.in(message))
        .isEqualTo("`keelson doctor --endpoints=new:1 --cacert=new --user=ann`");
  }

  @Test
  void exportsReplaceTheVariableThatTakesPrecedence() {
    assertThat(FollowUp.exports("[::1]:1", Map.of("KEELSON_ENDPOINTS", "other:1")))
        .containsExactly(
            "export ETCDCTL_ENDPOINTS='[::1]:1'", "export KEELSON_ENDPOINTS='[::1]:1'");
  }
}
