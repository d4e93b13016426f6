package dev.keelson.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A value means the same on the command line, in the environment and in the file. */
class SpellingsTest {
  private static final ServerCommand.FileReader NO_FILES = _ -> "";

  @ParameterizedTest(name = "{0}={1} is {2}")
  @CsvSource({
    "strict-reconfig-check, False, false",
    "strict-reconfig-check, FALSE, false",
    "strict-reconfig-check, no, false",
    "strict-reconfig-check, Off, false",
    "strict-reconfig-check, 0, false",
    "strict-reconfig-check, f, false",
    "strict-reconfig-check, TRUE, true",
    "strict-reconfig-check, yes, true",
    "strict-reconfig-check, on, true",
    "log-level, WARN, warn",
    "log-level, Info, info",
    "log-level, DEBUG, debug",
    "log-level, Warning, warn",
    "initial-cluster-state, Existing, existing",
    "auto-compaction-mode, Revision, revision",
    "quota-backend-bytes, 4.294967296e+09, 4294967296",
    "quota-backend-bytes, 8E9, 8000000000",
    "quota-backend-bytes, 8589934592.0, 8589934592",
    "quota-backend-bytes, 1.5GiB, 1610612736",
    "snapshot-count, 1e+06, 1000000",
    "snapshot-count, 1_000_000, 1000000",
    "max-txn-ops, 1.28e+02, 128",
    "auto-compaction-retention, 1e+00, 1"
  })
  void oneValueHasManySpellings(String name, String spelled, String plain) {
    var expected = run(List.of("--" + name + "=" + plain), Map.of(), NO_FILES);

    assertThat(run(List.of("--" + name + "=" + spelled), Map.of(), NO_FILES)).isEqualTo(expected);
    assertThat(run(List.of(), Map.of(variable(name), spelled), NO_FILES)).isEqualTo(expected);
    for (String line : List.of("%s: %s", "%s: '%s'", "{\"%s\": %s}", "%s: %s\r\n")) {
      var file = List.of("--config-file=m.yml");
      assertThat(run(file, Map.of(), _ -> line.formatted(name, spelled))).isEqualTo(expected);
    }
  }

  /** As in files of variables with line ends of Windows. */
  @ParameterizedTest(name = "{0}={1}")
  @CsvSource({
    "strict-reconfig-check, false",
    "log-level, warn",
    "max-txn-ops, 5",
    "memtable-bytes, 8MiB",
    "scrub-interval, 1h",
    "listen-peer-urls, http://127.0.0.1:7001"
  })
  void aLineEndBehindAVariableIsNoPartOfIt(String name, String value) {
    assertThat(run(List.of(), Map.of(variable(name), value + "\r"), NO_FILES))
        .isEqualTo(run(List.of("--" + name + "=" + value), Map.of(), NO_FILES));
  }

  @ParameterizedTest(name = "{0}={1}")
  @CsvSource(
      delimiter = '|',
      value = {
        "strict-reconfig-check | maybe | must be true or false",
        "snapshot-count | 1.5 | must be an integer, 1 or more",
        "snapshot-count | 1e-3 | must be an integer, 1 or more",
        "snapshot-count | 1e999 | must be an integer, 1 or more",
        "snapshot-count | 0xg | must be an integer, 1 or more",
        "snapshot-count | 10k | must be an integer, 1 or more",
        "quota-backend-bytes | 8G | must be a number of bytes, such as 1048576, 64MiB or 8GiB",
        "quota-backend-bytes | 1.5 | must be a number of bytes, such as 1048576, 64MiB or 8GiB",
        "max-request-bytes | 2M | must be a number of bytes, such as 1048576, 64MiB or 8GiB, 1 or"
            + " more",
        "log-level | loud | must be 'debug', 'info', 'warn' or 'error'"
      })
  void whatIsNoSuchValueIsRefusedWithAllThatIsAllowed(String name, String value, String reason) {
    String line = "=" + value + ": " + reason;

    assertThat(refused(List.of("--" + name + "=" + value), Map.of())).isEqualTo("--" + name + line);
    assertThat(refused(List.of(), Map.of(variable(name), value))).isEqualTo(variable(name) + line);
  }

  private static String variable(String name) {
    return Dialect.KEELSON.variable(name);
  }

  private static ServerConfig run(
      List<String> args, Map<String, String> environment, ServerCommand.FileReader files) {
    var read = ServerCommand.read(args, environment, files);
    assertThat(read).isInstanceOf(ServerCommand.Run.class);
    return ((ServerCommand.Run) read).config();
  }

  private static String refused(List<String> args, Map<String, String> environment) {
    return ((ServerCommand.Refused) ServerCommand.read(args, environment, NO_FILES)).line();
  }
}
