package dev.keelson.benchextra.results;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.bench.suite.Store;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OraclesTest {
  @ParameterizedTest
  @CsvSource({"lost writes, true", "needed an operator, true", "cases, false"})
  void retryReplacesAFailedRunUnlessItWasUnsafe(String title, boolean kept, @TempDir Path root)
      throws IOException {
    var oracles = new Oracles(new Shell(root), "etcd", "keelson");
    var data = new RawData(root.resolve("runs.jsonl"));
    var recorder =
        new Recorder(data, Runs.ORIGIN, new PrintWriter(Writer.nullWriter()), () -> false);
    Recorder.Work work = found -> oracles.measure(Step.FAULTS, false, 1, Store.NATIVE, found);
    Path dev = root.resolve("dev");
    String script = "for last; do :; done; printf '%s " + title + "\\n' >${last#*=} ";
    Files.writeString(dev, script + "2 3; echo first; exit 1");
    assertThat(dev.toFile().setExecutable(true)).isTrue();
    recorder.record(Step.FAULTS, 1, Store.NATIVE, "faults", work);
    assertThat(recorder.figures().problems()).anyMatch(line -> line.contains("native-1.log"));

    Files.writeString(dev, script + "0");
    recorder.record(Step.FAULTS, 1, Store.NATIVE, "faults", work);

    var figures = recorder.figures();
    assertThat(figures.of(Step.FAULTS)).hasSize(1);
    assertThat(figures.total(Step.FAULTS, Store.NATIVE, title)).isEqualTo(kept ? 5 : 0);
    assertThat(figures.problems()).hasSize(kept ? 2 : 0);
    assertThat(root.resolve(".keelson/results/faults-1-native-1.log")).hasContent("first");
  }
}
