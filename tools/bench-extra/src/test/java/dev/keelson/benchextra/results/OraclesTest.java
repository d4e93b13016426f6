package dev.keelson.benchextra.results;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.keelson.bench.suite.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OraclesTest {
  @Test
  void lostWritesAreRecordedButMissingTotalsFailTheRun(@TempDir Path root)
      throws IOException, InterruptedException {
    var oracles = new Oracles(new Shell(root), "etcd", "keelson");
    var found = new Run.Found();
    Path dev = root.resolve("dev");
    Files.writeString(
        dev, "for last; do :; done; printf '%s lost writes\\n' 2 3 >${last#*=}; exit 1");
    assertThat(dev.toFile().setExecutable(true)).isTrue();

    oracles.measure(Step.FAULTS, false, 1, Store.NATIVE, found);

    assertThat(found.figures()).containsEntry(Oracles.LOST_WRITES, List.of(5.0));
    Files.writeString(dev, "exit 1");
    assertThatIOException()
        .isThrownBy(() -> oracles.measure(Step.FAULTS, false, 1, Store.NATIVE, found))
        .withMessageContaining("faults-1-native.log");
  }
}
