package dev.keelson.examples.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.keelson.examples.kubernetes.ControlPlaneBench.Options;
import dev.keelson.examples.kubernetes.WriteProbe.Write;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ControlPlaneBenchTest {
  private static final long MILLI = 1_000_000;

  @Test
  void optionsAreReadInBothForms() {
    var options = Options.of(List.of("--peer", "etcd --x=1", "--nodes=10"), Path.of("/it's"));

    assertThat(options.stores())
        .containsExactly(
            Map.entry("peer", "etcd --x=1"), Map.entry("Keelson", "'/it'\\''s/keelson' server"));
    assertThat(List.of(options.rounds(), options.nodes(), options.pods()))
        .containsExactly(5, 10, 50);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --node 3 | unknown option --node; --help lists them
          --rounds | --rounds needs a value
          --rounds 0 | --rounds must be from 1 to 100, not 0
          --nodes 2 --pods 201 | --pods must be from 1 to 200, not 201
          """)
  void aWrongOptionIsNamed(String line, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Options.of(List.of(line.split(" ", -1)), Path.of(".")))
        .withMessage(message);
  }

  @Test
  void aGapBeginsWithTheFaultAtTheEarliest() {
    var writes =
        List.of(
            new Write(0, 10 * MILLI),
            new Write(950 * MILLI, 1_500 * MILLI),
            new Write(900 * MILLI, 1_300 * MILLI));

    assertThat(WriteProbe.longestGapMillis(writes, 1_000 * MILLI)).isEqualTo(300);
    assertThat(WriteProbe.longestGapMillis(writes, 1_250 * MILLI)).isEqualTo(200);
  }

  @Test
  void theTailLeavesEarlierWritesOut() {
    var writes =
        LongStream.rangeClosed(-50, 200).mapToObj(i -> new Write(i, i + i * MILLI)).toList();

    assertThat(WriteProbe.p99Millis(writes, 1)).isEqualTo(198);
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
