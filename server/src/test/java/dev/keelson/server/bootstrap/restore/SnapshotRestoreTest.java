package dev.keelson.server.bootstrap.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.etcd.Samples;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.SeededRandom;
import dev.keelson.server.admin.SnapshotRestore;
import dev.keelson.server.admin.SnapshotRestore.Source;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.StorageEnvironment;
import dev.keelson.storage.mvcc.engine.EngineConfig;
import dev.keelson.storage.mvcc.engine.RocksEngines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class SnapshotRestoreTest {
  private static final String SAMPLE = "full-3.6.14";
  private static final StorageEnvironment TOOLS =
      new StorageEnvironment(
          new PosixDisk(), new RocksEngines(EngineConfig.small()), new SeededRandom(6));

  @TempDir private Path folder;
  private Path dataDir;
  private Path file;

  @BeforeEach
  void saveASnapshot() throws IOException {
    dataDir = folder.resolve("m1");
    file = Samples.snapshot(SAMPLE, folder);
  }

  private SnapshotRestore.Restored restore(Source source, String... flags)
      throws ConfigException, IOException {
    var all = Stream.concat(Stream.of("--data-dir=" + dataDir), Arrays.stream(flags));
    return SnapshotRestore.run(TOOLS, source, ServerConfig.of(all.toArray(String[]::new)));
  }

  private static Source whole(Path file) {
    return new Source(file, false, 0);
  }

  static List<String> samples() {
    return Samples.SNAPSHOTS;
  }

  @ParameterizedTest
  @MethodSource("samples")
  @Tag("case-232")
  void allThatEtcdHadIsThere(String sample) throws IOException, ConfigException {
    var restored = restore(whole(Samples.snapshot(sample, folder)));

    var found = StoredRows.of(dataDir);
    assertThat(found.rows()).isEqualTo(StoredRows.expected(Samples.lines(sample + ".jsonl")));
    assertThat(restored.revision()).isEqualTo(found.revision());
  }

  @Test
  void linkInTheDataDirectoryIsRefusedByName() throws IOException {
    Path link = Files.createDirectories(dataDir.resolve("member")).resolve("wal");
    Files.createSymbolicLink(link, Files.createDirectory(folder.resolve("volume")));

    assertThatThrownBy(() -> restore(whole(file))).hasMessageStartingWith(link + " is a link");
  }

  /** The deletion of the last key was the last change, and a compaction has removed it. */
  @ParameterizedTest
  @CsvSource({"tail-3.4.16, 6, 6", "tail-3.7.1, 6, 6", "bumped-3.7.1, 1021, 1020", "tiny, 3, -1"})
  void theRevisionNeverGoesDown(String sample, long revision, long compacted)
      throws IOException, ConfigException {
    var _ = restore(whole(Samples.snapshot(sample, folder)));

    var found = StoredRows.of(dataDir);
    assertThat(found.revision()).isEqualTo(revision);
    assertThat(found.compactRevision()).isEqualTo(compacted);
  }

  @Test
  @Tag("case-235")
  void aRaisedRevisionLeavesNoneThatAClientMayHaveSeen() throws IOException, ConfigException {
    var restored = restore(new Source(file, false, 1_000));

    assertThat(restored.revision()).isEqualTo(1_020);
    var found = StoredRows.of(dataDir);
    assertThat(found.compactRevision()).isEqualTo(1_020);
    assertThat(found.rows()).anyMatch(row -> row.contains("\"rev\":[20,0]"));
  }

  @Test
  @Tag("case-231")
  void theIdsAreThoseThatEtcdGives() throws IOException, ConfigException {
    String[] cluster = {
      "--initial-cluster=m1=http://127.0.0.1:21480,m2=http://127.0.0.1:21482",
      "--initial-cluster-token=newtok"
    };

    var first =
        restore(
            whole(file),
            cluster[0],
            cluster[1],
            "--name=m1",
            "--initial-advertise-peer-urls=http://127.0.0.1:21480");
    dataDir = folder.resolve("m2");
    var second =
        restore(
            whole(file),
            cluster[0],
            cluster[1],
            "--name=m2",
            "--initial-advertise-peer-urls=http://127.0.0.1:21482");

    assertThat(List.of(first, second))
        .extracting(restored -> Long.toHexString(restored.identity().memberId()))
        .containsExactlyInAnyOrder("88c3204426ee67b8", "5443703b514554a2");
    assertThat(List.of(first, second))
        .extracting(restored -> Long.toHexString(restored.identity().clusterId()))
        .containsOnly("322522422e28d92");
  }

  // ---- What is refused --------------------------------------------------------------------------

  private void refused(Source source, String reason) throws IOException {
    assertThatThrownBy(() -> restore(source))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(reason);
    assertThat(dataDir).doesNotExist();
  }

  @Test
  @Tag("case-229")
  void anAlteredFileIsRefused() throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;

    refused(whole(Files.write(file, bytes)), "expected sha256");
  }

  @Test
  @Tag("case-229")
  void aFileWithoutItsHashIsTakenIfThatIsMeant() throws IOException, ConfigException {
    byte[] bytes = Files.readAllBytes(file);
    var database = Files.write(file, Arrays.copyOf(bytes, bytes.length - 32));

    refused(whole(database), "snapshot missing hash but --skip-hash-check=false");
    assertThat(restore(new Source(database, true, 0)).revision()).isEqualTo(20);
  }

  @Test
  void truncatedFileIsNotTakenForOneWithoutAHash() throws IOException {
    byte[] bytes = Files.readAllBytes(file);

    for (int length : List.of(60 << 10, 50_001, bytes.length - 1)) {
      refused(
          whole(Files.write(file, Arrays.copyOf(bytes, length))),
          "snapshot missing hash but --skip-hash-check=false: the file is truncated");
    }
    refused(whole(Files.write(file, new byte[0])), "=false: the file is empty");
    Files.write(file, Arrays.copyOf(bytes, bytes.length - 32));
    assertThatThrownBy(() -> restore(whole(file))).hasMessageEndingWith("=false");
  }

  @Test
  void nothingIsLeftOfACutFile() throws IOException {
    byte[] bytes = Files.readAllBytes(file);

    refused(
        new Source(Files.write(file, Arrays.copyOf(bytes, 60 << 10)), true, 0),
        "the file is truncated");
  }

  @Test
  void aFileOfAnotherKindIsRefused() throws IOException {
    refused(new Source(Files.writeString(file, "a=1\n"), true, 0), file.toString());
  }

  @Test
  @Tag("case-230")
  void aDirectoryThatIsNotEmptyIsLeftAsItIs() throws IOException {
    Files.createDirectories(dataDir);
    Files.writeString(dataDir.resolve("notes"), "mine");

    assertThatThrownBy(() -> restore(whole(file)))
        .hasMessageContaining("not empty or could not be read")
        .hasMessageContaining("'notes'");
    assertThat(dataDir).isDirectoryContaining("glob:**notes");
    assertThat(dataDir.toFile().list()).hasSize(1);
  }

  /** A volume that is mounted there, and what a restore has left that was ended. */
  @Test
  void anEmptyDirectoryIsFilled() throws IOException, ConfigException {
    Files.createDirectories(dataDir.resolve("lost+found"));
    Files.createDirectories(dataDir.resolve("member.part/state/store-1"));
    Files.writeString(dataDir.resolve("member.part/state/store-1/1.sst"), "half");

    var _ = restore(whole(file));

    assertThat(dataDir.toFile().list()).containsExactlyInAnyOrder("lost+found", "member");
  }

  @Test
  void theLogMayHaveAPlaceOfItsOwn() throws IOException, ConfigException {
    Path log = folder.resolve("log");

    var _ = restore(whole(file), "--wal-dir=" + log);

    assertThat(log).isDirectoryContaining("glob:**.wal");
    assertThat(dataDir.resolve("member/wal")).doesNotExist();
  }
}
