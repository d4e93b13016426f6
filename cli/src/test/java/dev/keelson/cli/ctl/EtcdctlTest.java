package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.net.ReservedPort;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What differs when the commands run by the name of etcdctl. */
class EtcdctlTest {
  private static Run run(String line, Map<String, String> environment) {
    return Run.of(Run.call(Program.ETCDCTL, List.of(line.split(" ")), environment), "");
  }

  @Test
  void aSettingInTwoPlacesIsRefused() {
    assertThat(run("get a --user=root:x", Map.of("ETCDCTL_USER", "me")))
        .isEqualTo(new Run(1, "Error: both ETCDCTL_USER and --user are set: use only one\n"));
  }

  @Test
  void anUnknownVariableIsToldOf() {
    var environment =
        Map.of("ETCDCTL_ENDPOINT", "a:1", "ETCDCTL_API", "3", "ETCDCTL_WRITE_OUT", "xml");

    assertThat(run("get a", environment).said())
        .isEqualTo(
            """
            Warning: unrecognized environment variable ETCDCTL_ENDPOINT
            Error: --write-out=xml: must be simple, json, fields, table or protobuf
            """);
  }

  @ParameterizedTest
  @CsvSource({
    "compact, 128, Error: compaction command needs 1 argument",
    "mem li -w xml, 4, 'Error: --write-out=xml: must be simple, json, fields, table or protobuf'",
    "comp 5, 1, 'Error: unknown command \"comp\" for \"etcdctl\"; did you mean ''compaction''?'",
    "endpoint --cluster --endpoints=x health, 128, 'Error: --endpoints: ''x'' is not host:port'"
  })
  void commandsMayBeAbbreviated(String line, int exitCode, String said) {
    assertThat(run(line, Map.of())).isEqualTo(new Run(exitCode, said + "\n"));
  }

  @Test
  void whereNobodyListensTheTimeIsOver() {
    try (var port = ReservedPort.any()) {
      isOverInTime(port.endpoint());
    }
  }

  private static void isOverInTime(String endpoint) {
    var environment = Map.of("ETCDCTL_ENDPOINTS", endpoint, "ETCDCTL_DIAL_TIMEOUT", "50ms");
    String why = "Warning: no member can be reached: " + endpoint + ": Connection refused\n";

    assertThat(run("get a", environment))
        .isEqualTo(new Run(1, why + "Error: context deadline exceeded\n"));
    assertThat(run("endpoint health", environment))
        .isEqualTo(
            new Run(
                1,
                why
                    + endpoint
                    + " is unhealthy: failed to commit proposal: context deadline exceeded\n"
                    + "Error: unhealthy cluster\n"));
  }

  @Test
  void theVersionIsThatOfTheApi() {
    assertThat(run("version", Map.of("ETCDCTL_DIAL_TIMEOUT", "soon")))
        .isEqualTo(new Run(0, "etcdctl version: 3.7.1\nAPI version: 3.7\n"));
  }
}
