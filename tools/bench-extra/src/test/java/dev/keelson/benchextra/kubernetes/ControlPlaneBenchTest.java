package dev.keelson.benchextra.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.bench.suite.Store;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ControlPlaneBenchTest {
  private final ControlPlaneBench bench = new ControlPlaneBench(Path.of("/it's"));

  @Test
  void optionsAreReadInBothForms() {
    new CommandLine(bench).parseArgs("--peer", "etcd --x=1", "--nodes=10");

    assertThat(bench.stores())
        .containsExactly(
            new Store("peer", "etcd --x=1"), new Store("Keelson", "'/it'\\''s/keelson' server"));
    assertThat(bench.pods()).isEqualTo(50);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --node 3 | Unknown options: '--node'
          --rounds | Missing required parameter for option '--rounds'
          --rounds 0 | --rounds must be from 1 to 100, not 0
          --nodes 2 --pods 201 | --pods must be from 1 to 200, not 201
          --objects 9 | --objects must be from 10 to 2000000, not 9
          """)
  void invalidOptionIsNamed(String line, String message) {
    var errors = new StringWriter();

    assertThat(new CommandLine(bench).setErr(new PrintWriter(errors)).execute(line.split(" ", -1)))
        .isEqualTo(2);
    assertThat(errors.toString()).contains(message);
  }

  @Test
  void copyHasAnotherNameAndUidOfTheSameLength() {
    String object = "pods-000000 01234567-89ab-cdef-0123-456789abcdef";

    assertThat(ApiServerStart.numbered(object, "pods-000000", 42))
        .isEqualTo("pods-000042 01234567-89ab-cdef-0123-000000000042");
  }

  @Test
  void theTableHasTheMediansOfEachStore() {
    var found = new LinkedHashMap<String, List<Map<String, Double>>>();
    found.put("peer", List.of(Map.of("a", 9_000.0), Map.of("a", 1.0), Map.of("a", 1_200.0)));
    found.put("Keelson", List.of(Map.of("a", 1.0), Map.of("a", 2.0)));

    assertThat(ControlPlaneBench.table(found))
        .isEqualTo("| | peer | Keelson |\n|---|---|---|\n| a | 1,200 | 1.5 |\n");
  }
}
