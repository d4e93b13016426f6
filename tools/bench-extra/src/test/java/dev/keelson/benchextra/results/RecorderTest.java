package dev.keelson.benchextra.results;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class RecorderTest {
  private final RawData data;

  RecorderTest(@TempDir Path directory) {
    data = new RawData(directory.resolve("runs.jsonl"));
  }

  private Recorder recorder(boolean stopping) {
    return new Recorder(data, Runs.ORIGIN, new PrintWriter(Writer.nullWriter()), () -> stopping);
  }

  private void record(Recorder.Work work) throws IOException {
    recorder(false).record(Step.PEAK, 1, "etcd", "bench --seconds=2", work);
  }

  @Test
  void failedRunIsRetriedAndASuccessfulOneIsNot() throws IOException {
    record(
        found -> {
          found.add("half", 1);
          throw new IOException("no leader");
        });
    assertThat(recorder(false).figures().problems()).singleElement().asString().contains("leader");

    record(found -> found.add("puts", 2));
    record(found -> found.add("puts", 3));

    assertThat(data.runs()).extracting(run -> run.value("puts")).containsExactly(2.0);
    assertThat(recorder(false).figures().problems()).isEmpty();
  }

  @Test
  void runThatEndsDuringShutdownIsNotRecorded() throws IOException {
    assertThatIOException()
        .isThrownBy(() -> recorder(true).record(Step.PEAK, 1, "etcd", "", _ -> {}));
    assertThat(data.runs()).isEmpty();
  }

  @Test
  void otherSizesAreRefused() throws IOException {
    record(_ -> {});

    recorder(false).requireSizes(Step.PEAK, "bench --seconds=2");
    assertThatIOException()
        .isThrownBy(() -> recorder(false).requireSizes(Step.PEAK, "bench --seconds=6"))
        .withMessageContaining("cannot mix sizes");
  }

  @Test
  void writeThatWasCutAnywhereLosesOnlyItsOwnRun() throws IOException {
    var first = Runs.of(Step.PEAK, 1, "etcd", "CPU, µs", 1);
    var second = Runs.of(Step.PEAK, 2, "etcd", "CPU, µs", 2);
    String line = RawData.lines(List.of(second));
    for (int length = 1; length < line.length() - 1; length += 7) {
      Files.writeString(data.file(), RawData.lines(List.of(first)) + line.substring(0, length));
      assertThat(data.runs()).containsExactly(first);
    }

    data.add(second);

    assertThat(data.runs()).containsExactly(first, second);
  }

  @Test
  void otherFileIsRefused() throws IOException {
    for (String text : List.of("# Results", "{}", "[]", "{\"step\":\"X\",\"found\":{\"a\":[]}}")) {
      Files.writeString(data.file(), text);
      assertThatIOException().isThrownBy(data::runs).withMessageContaining("line 1 is not a run");
    }
  }
}
