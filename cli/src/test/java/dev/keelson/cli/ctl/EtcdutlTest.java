package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands for snapshot files, on one of real etcd; the output is that of its own tool. */
class EtcdutlTest {
  private static final Path SAMPLE =
      Path.of(
          System.getProperty("keelson.root"),
          "common",
          "etcd-files",
          "src",
          "test",
          "resources",
          "etcd",
          "full-3.7.1.db.gz");

  @TempDir private Path folder;
  private Path file;

  @BeforeEach
  void unpack() throws IOException {
    file = folder.resolve("backup.db");
    unpack(SAMPLE);
  }

  private void unpack(Path sample) throws IOException {
    try (var in = new GZIPInputStream(Files.newInputStream(sample))) {
      var _ = Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  private static Run run(String... words) {
    return Run.of(Run.call(Program.ETCDUTL, List.of(words), Map.of()), "");
  }

  private void prints(String format, String text) {
    assertThat(run("snapshot", "status", file.toString(), "-w", format))
        .isEqualTo(new Run(0, text));
  }

  @Test
  @Tag("case-228")
  void statusPrintsAsEtcdutlDoes() {
    prints("simple", "5a600633, 20, 11, 2.1 MB, 3.7.0\n");
    prints(
        "json",
        """
        {"hash":1516242483,"revision":20,"totalKey":11,"totalSize":2142208,"version":"3.7.0"}
        """);
    prints(
        "fields",
        """
        "Hash" : 1516242483
        "Revision" : 20
        "Keys" : 11
        "Size" : 2142208
        "Version" : 3.7.0
        """);
    prints(
        "table",
        """
        ┌──────────┬──────────┬────────────┬────────────┬─────────┐
        │   HASH   │ REVISION │ TOTAL KEYS │ TOTAL SIZE │ VERSION │
        ├──────────┼──────────┼────────────┼────────────┼─────────┤
        │ 5a600633 │       20 │         11 │     2.1 MB │   3.7.0 │
        └──────────┴──────────┴────────────┴────────────┴─────────┘
        """);
  }

  /** Written by etcdutl 3.7.4. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          bumped-3.7.1 |    0 | 1414970225, 1021, 1020
          bumped-3.7.1 | 1000 | Error: mvcc: required revision has been compacted
          bumped-3.7.1 | 1020 | 160358589, 1020, 1020
          empty-3.7.1  |    0 | 1084519789, 1, -1
          full-3.4.16  |    0 | 2382984783, 20, 11
          full-3.4.16  |   15 | 1726052018, 15, 11
          full-3.5.33  |    0 | 1126993251, 20, 11
          full-3.5.33  |   15 | 3848793568, 15, 11
          full-3.6.14  |    0 | 1833021352, 20, 11
          full-3.6.14  |   19 | 1903936038, 19, 11
          full-3.7.1   |    0 | 2908843381, 20, 11
          full-3.7.1   |   10 | Error: mvcc: required revision has been compacted
          full-3.7.1   |   15 | 317085255, 15, 11
          full-3.7.1   |   19 | 1210724603, 19, 11
          full-3.7.1   |   21 | Error: mvcc: required revision is a future revision
          tail-3.4.16  |    0 | 1084519789, 6, 6
          tail-3.7.1   |    0 | 1084519789, 6, 6
          tail-3.7.1   |    5 | Error: mvcc: required revision has been compacted
          tiny         |    0 | 2489925301, 3, -1
          tiny         |    1 | 1084519789, 1, -1
          tiny         |    2 | 3305255506, 2, -1
          """)
  void hashesAreThoseOfEtcdutl(String sample, long revision, String printed) throws IOException {
    unpack(SAMPLE.resolveSibling(sample + ".db.gz"));

    assertThat(run("hashkv", file.toString(), "--rev=" + revision).said())
        .isEqualTo(printed + "\n");
  }

  @Test
  void hashesArePrintedAsEtcdutlDoes() {
    assertThat(run("hashkv", file.toString(), "-w", "json").said())
        .isEqualTo("{\"hash\":2908843381,\"hashRevision\":20,\"compactRevision\":11}\n");
    assertThat(run("hashkv", file.toString(), "-w", "fields").said())
        .isEqualTo("\"Hash\" : 2908843381\n\"Hash revision\" : 20\n\"Compact revision\" : 11\n");
    assertThat(run("hashkv", file.toString(), "-w", "table").said())
        .contains("│ 2908843381 │            20 │               11 │");
  }

  @Test
  void badInputIsAnsweredAsEtcdutlDoes() {
    assertThat(run("snapshot", "status"))
        .isEqualTo(new Run(128, "Error: snapshot status requires exactly one argument\n"));
    assertThat(run("snapshot", "status", "none.db"))
        .isEqualTo(new Run(1, "Error: stat none.db: no such file or directory\n"));
    assertThat(run("snapshot", "status", folder.toString(), "--timeout=1s"))
        .isEqualTo(new Run(1, "Error: invalid database: " + folder + " is a directory\n"));
    assertThat(run("snapshot", "status", file.toString(), "-w", "protobuf"))
        .isEqualTo(new Run(4, "Error: protobuf not supported as output format\n"));
    assertThat(run("snapshots").said())
        .isEqualTo(
            "Error: unknown command \"snapshots\" for \"etcdutl\"; did you mean 'snapshot'?\n");
  }

  @Test
  void flagsMayPrecedeTheCommandAndTheLogIsEtcdutls() {
    String data = folder.resolve("restored").toString();

    Run restore = run("--data-dir", data, "--timeout=1s", "snapshot", "restore", file.toString());

    assertThat(restore.exitCode()).as(restore.said()).isZero();
    assertThat(restore.said())
        .contains("\tadded member\t", "8e9e05c52164694d", "restored snapshot");
    assertThat(run("--data-dir", data, "defrag").said())
        .contains("finished defragmenting directory");
  }

  @Test
  void aWrongDigestIsReportedAsEtcdutlDoes() throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 1] ^= 1;
    Files.write(file, bytes);

    assertThat(run("snapshot", "restore", file.toString(), "--data-dir=" + folder + "/d").said())
        .startsWith("Error: expected sha256 ");
  }

  @Test
  void aDamagedFileIsRefused() throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    byte[] damaged = bytes.clone();
    Arrays.fill(damaged, 5 * 4096, 6 * 4096, (byte) 0);
    Files.write(file, damaged);
    assertThat(run("snapshot", "status", file.toString()).said())
        .startsWith("Error: snapshot file integrity check failed. 1 errors found.\npage 5: ");

    Files.write(file, Arrays.copyOf(bytes, 1_000_000));
    assertThat(run("snapshot", "status", file.toString()))
        .isEqualTo(
            new Run(
                1,
                "Error: invalid database: "
                    + file
                    + ": end: the file is truncated: found 1000000 of 2142208 bytes\n"));
  }

  @Test
  void restoreAcceptsThePeerSocketOfKops() {
    String url = "unixs://127.0.0.1:8003";
    Run restore =
        run(
            "snapshot",
            "restore",
            file.toString(),
            "--data-dir=" + folder.resolve("kops"),
            "--initial-cluster=default=" + url,
            "--initial-advertise-peer-urls=" + url);

    assertThat(restore.exitCode()).as(restore.said()).isZero();
  }
}
