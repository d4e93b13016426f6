package dev.keelson.etcd.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.etcd.Samples;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The sums over a file are those of etcd's own tool. */
class SnapshotStatusTest {
  @TempDir Path folder;

  static List<String> names() {
    return Stream.concat(Samples.SNAPSHOTS.stream(), Samples.DIRECTORIES.stream()).toList();
  }

  @ParameterizedTest
  @MethodSource("names")
  void itIsThatOfEtcdutl(String name) throws IOException {
    Path file =
        name.startsWith("dir-")
            ? Samples.directory(name, folder).resolve(Path.of("member", "snap", "db"))
            : Samples.snapshot(name, folder);

    SnapshotStatus status = SnapshotStatus.read(file);

    assertThat(
            "{\"hash\":%d,\"revision\":%d,\"totalKey\":%d,\"totalSize\":%d,\"version\":\"%s\"}"
                .formatted(
                    Integer.toUnsignedLong(status.hash()),
                    status.revision(),
                    status.totalKeys(),
                    status.totalBytes(),
                    status.version()))
        .isEqualTo(String.join("", Samples.lines(name + ".status.json")));
  }
}
