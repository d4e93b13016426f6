package dev.keelson.cli.usage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.usage.UsageRequest;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command du on snapshot files that etcd has written. */
class SnapshotUsageTest {
  private static final Path SAMPLES =
      Path.of(System.getProperty("keelson.root"), "common/etcd-files/src/test/resources/etcd");

  @TempDir private Path directory;

  private Path unpack(String name) throws IOException {
    Path file = directory.resolve(name);
    try (var in = new GZIPInputStream(Files.newInputStream(SAMPLES.resolve(name + ".db.gz")))) {
      var _ = Files.copy(in, file);
    }
    return file;
  }

  private static Run du(Path file) {
    return Run.of(List.of("du", "--snapshot", file.toString()), "", Map.of());
  }

  @ParameterizedTest
  @CsvSource({"full-3.4.16, 11", "full-3.7.1, 11", "bumped-3.7.1, 12", "empty-3.7.1, 0"})
  void theResultDoesNotDependOnTheMemory(String name, long keys) throws IOException, CtlException {
    Path file = unpack(name);
    var request = UsageRequest.newBuilder().setKeys(true).build();

    var usage = SnapshotUsage.read(file.toString(), request, Long.MAX_VALUE);

    assertThat(usage.getTotal().getKeys()).isEqualTo(keys);
    assertThat(SnapshotUsage.read(file.toString(), request, 400)).isEqualTo(usage);
  }

  @Test
  void aFileThatCannotBeReadGetsItsReason() throws IOException {
    byte[] bytes = Files.readAllBytes(unpack("full-3.7.1"));
    Path truncated = Files.write(directory.resolve("cut"), Arrays.copyOf(bytes, 20_000));
    bytes[bytes.length / 2]++;
    Path changed = Files.write(directory.resolve("changed"), bytes);
    Path empty = Files.createFile(directory.resolve("empty"));

    assertThat(List.of(du(truncated), du(changed), du(empty)))
        .allMatch(run -> run.exitCode() == 1 && run.said().contains("corrupt or not a snapshot"));
    assertThat(du(SAMPLES.resolve("full-3.7.1.db.gz")).said()).contains("gunzip");
    assertThat(du(directory).said()).contains("not a regular file");
    assertThat(du(directory.resolve("none")).said()).contains("no such file");
  }
}
