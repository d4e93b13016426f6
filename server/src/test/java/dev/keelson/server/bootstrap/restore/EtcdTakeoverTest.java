package dev.keelson.server.bootstrap.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.etcd.Samples;
import dev.keelson.server.Machine;
import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.MemberEvents;
import dev.keelson.server.bootstrap.StartupExecutor;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.PartialDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class EtcdTakeoverTest {
  private static final String SAMPLE = "dir-clean-3.6.14";

  /** Its password is hashed when the log is replayed. */
  private static final String HASH_OF_LATE = "(\"late\",\"password\":)\"[^\"]*\"";

  @TempDir private Path folder;

  private static void takeOver(Path dataDir, String... flags) throws IOException {
    try {
      var all =
          Stream.concat(Stream.of("--data-dir=" + dataDir, "--bcrypt-cost=4"), Stream.of(flags));
      var config = ServerConfig.of(all.toArray(String[]::new));
      StartupExecutor.open(
              config,
              Machine.own(config).startupContext((_, _) -> Optional.empty(), MemberEvents.NONE))
          .close();
    } catch (ConfigException | StartException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  static List<String> samples() {
    return Samples.DIRECTORIES;
  }

  /** The expected lines are what etcd itself had after it was started on the same directory. */
  @ParameterizedTest
  @MethodSource("samples")
  void theStoreIsTheOneThatEtcdWouldHave(String sample) throws IOException {
    Path dataDir = Samples.directory(sample, folder);
    var before = contents(dataDir.resolve("member"));

    takeOver(dataDir);

    assertThat(StoredRows.of(dataDir).rows().stream().map(EtcdTakeoverTest::comparable))
        .containsExactlyElementsOf(
            StoredRows.expected(Samples.lines(sample + ".jsonl")).stream()
                .map(EtcdTakeoverTest::comparable)
                .toList());
    assertThat(contents(dataDir.resolve("member.etcd"))).isEqualTo(before);
    assertThat(dataDir.toFile().list()).containsExactlyInAnyOrder("member", "member.etcd");
  }

  @ParameterizedTest
  @ValueSource(strings = {"member", "member/snap", "member/wal"})
  void linkThatTheImportWouldMoveIsRefusedByName(String name) throws IOException {
    Path dataDir = Samples.directory(SAMPLE, folder);
    Path link = dataDir.resolve(name);
    Files.createSymbolicLink(link, Files.move(link, folder.resolve("volume")));

    assertThatThrownBy(() -> takeOver(dataDir)).hasMessageContaining(link + " is a link");

    assertThat(dataDir.toFile().list()).containsExactly("member");
  }

  @Test
  void linkedWalIsImportedIfTheNewWalHasItsOwnDirectory() throws IOException {
    Path dataDir = Samples.directory(SAMPLE, folder);
    Path link = dataDir.resolve("member/wal");
    Files.createSymbolicLink(link, Files.move(link, folder.resolve("volume")));

    takeOver(dataDir, "--wal-dir=" + folder.resolve("wal"));

    assertThat(folder.resolve("wal")).isDirectoryContaining("glob:**.wal");
    assertThat(dataDir.resolve("member.etcd/wal")).isSymbolicLink();
  }

  private static String comparable(String line) {
    return line.replaceAll(HASH_OF_LATE, "$1");
  }

  /** The checksum of each file. */
  private static Map<String, Long> contents(Path directory) throws IOException {
    try (var files = Files.walk(directory)) {
      return files
          .filter(Files::isRegularFile)
          .collect(
              Collectors.toMap(file -> directory.relativize(file).toString(), file -> sum(file)));
    }
  }

  private static long sum(Path file) {
    var crc = new java.util.zip.CRC32C();
    try {
      crc.update(Files.readAllBytes(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return crc.getValue();
  }

  @Test
  void aDirectoryInUseIsLeftAlone() throws IOException {
    Path dataDir = Samples.directory(SAMPLE, folder);
    Path segment = dataDir.resolve("member/wal/0000000000000000-0000000000000000.wal");

    try (var etcd = FileChannel.open(segment, StandardOpenOption.WRITE);
        var _ = etcd.lock()) {
      assertThatThrownBy(() -> takeOver(dataDir)).hasMessageContaining("in use by another process");
    }

    assertThat(dataDir.toFile().list()).containsExactly("member");
  }

  @Test
  void aRenameThatWasBrokenOffIsCompleted() throws IOException {
    Path dataDir = Samples.directory(SAMPLE, folder);
    takeOver(dataDir);
    var rows = StoredRows.of(dataDir);
    Files.move(dataDir.resolve("member"), dataDir.resolve(PartialDirectory.NAME));

    takeOver(dataDir);

    assertThat(StoredRows.of(dataDir)).isEqualTo(rows);
  }

  /** A member would begin a new cluster there. */
  @Test
  void aRestoreThatWasBrokenOffIsNoEmptyDirectory() throws IOException {
    Files.createDirectories(folder.resolve("m1").resolve(PartialDirectory.NAME));

    assertThatThrownBy(() -> takeOver(folder.resolve("m1")))
        .hasMessageContaining("left by an interrupted restore");
  }

  @Test
  void theWayBackIsNotOverwritten() throws IOException {
    Path dataDir = Samples.directory(SAMPLE, folder);
    takeOver(dataDir);
    Files.move(dataDir.resolve("member"), dataDir.resolve("ours"));
    Files.move(dataDir.resolve("member.etcd"), dataDir.resolve("member"));
    Files.createDirectories(dataDir.resolve("member.etcd"));

    assertThatThrownBy(() -> takeOver(dataDir)).hasMessageContaining("from an earlier start");
  }

  @Test
  void aDatabaseWithoutItsLogIsNotAllThatEtcdHad() throws IOException {
    Path dataDir = Samples.directory(SAMPLE, folder);
    Files.move(dataDir.resolve("member/wal"), folder.resolve("wal"));

    assertThatThrownBy(() -> takeOver(dataDir)).hasMessageContaining("but no WAL");
    assertThat(dataDir.toFile().list()).containsExactly("member");
  }
}
