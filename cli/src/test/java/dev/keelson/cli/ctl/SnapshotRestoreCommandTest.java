package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file of real etcd is restored by the flags of its own tool. */
class SnapshotRestoreCommandTest {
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
  private String file = "";
  private String dataDir = "";

  @BeforeEach
  void unpack() throws IOException {
    file = folder.resolve("backup.db").toString();
    dataDir = folder.resolve("m1").toString();
    try (var in = new GZIPInputStream(Files.newInputStream(SAMPLE))) {
      var _ = Files.copy(in, Path.of(file));
    }
  }

  private static Run run(String... words) {
    return Run.of(Run.call(Program.ETCDUTL, List.of(words), Map.of()), "");
  }

  @Test
  void offeredCommandRestoresAnEtcdDirectoryWithoutItsWal() throws IOException {
    Path etcd = folder.resolve("it's etcd");
    Files.move(Path.of(file), Files.createDirectories(etcd.resolve("member/snap")).resolve("db"));
    String said = run("snapshot", "restore", etcd.toString(), "--data-dir=" + dataDir).said();

    new Pasted(folder, Map.of(), "")
        .succeed(Pasted.offered(said, "snapshot restore") + " --data-dir=" + dataDir);

    assertThat(Path.of(dataDir)).isNotEmptyDirectory();
  }

  @Test
  void aMemberOfANewClusterIsMade() {
    var run =
        run(
            "snapshot",
            "restore",
            file,
            "--name=m1",
            "--data-dir=" + dataDir,
            "--initial-cluster=m1=http://127.0.0.1:21480,m2=http://127.0.0.1:21482",
            "--initial-cluster-token=newtok",
            "--initial-advertise-peer-urls=http://127.0.0.1:21480");

    assertThat(run.exitCode()).isZero();
    assertThat(run.said().lines().filter(line -> line.contains("\tadded member\t"))).hasSize(2);
    assertThat(run.said().lines().findFirst().orElseThrow())
        .startsWith("restored revision 20 into " + dataDir + ": member ")
        .endsWith(" of the new cluster 322522422e28d92");
    assertThat(Path.of(dataDir, "member", "wal")).isNotEmptyDirectory();
  }

  /** Encrypted URLs need no certificate before the member runs. */
  @Test
  void theMembersMaySpeakTls() {
    assertThat(
            run(
                    "snapshot",
                    "restore",
                    file,
                    "--data-dir=" + dataDir,
                    "--initial-cluster=default=https://localhost:2380",
                    "--initial-advertise-peer-urls=https://localhost:2380")
                .exitCode())
        .isZero();
  }

  @Test
  @Tag("case-235")
  void flagsThatBelongTogetherAreAskedFor() {
    assertThat(run("snapshot", "restore"))
        .isEqualTo(new Run(128, "Error: snapshot restore requires exactly one argument\n"));
    assertThat(run("snapshot", "restore", file, "--bump-revision=1000"))
        .isEqualTo(new Run(128, "Error: --mark-compacted required if --revision-bump > 0\n"));
    assertThat(Run.of(List.of("snapshot", "restore", file, "--bump-revision=1000"), "", Map.of()))
        .isEqualTo(new Run(128, "Error: --mark-compacted required if --bump-revision > 0\n"));
    assertThat(run("snapshot", "restore", file, "--mark-compacted").exitCode()).isEqualTo(128);
  }

  @Test
  @Tag("case-230")
  void whatCannotBeRestoredIsNamed() throws IOException {
    String none = folder.resolve("none").toString();
    assertThat(run("snapshot", "restore", none, "--data-dir=" + dataDir))
        .isEqualTo(new Run(1, "Error: open " + none + ": no such file or directory\n"));
    assertThat(
            run(
                "snapshot",
                "restore",
                file,
                "--name=m9",
                "--data-dir=" + dataDir,
                "--initial-cluster=m1=http://127.0.0.1:21480"))
        .isEqualTo(
            new Run(
                1,
                "Error: --initial-cluster=m1=http://127.0.0.1:21480: does not include this"
                    + " member (--name=m9); it lists m1\n"));
    var _ = Files.createDirectories(Path.of(dataDir, "member"));
    assertThat(run("snapshot", "restore", file, "--data-dir=" + dataDir).said())
        .startsWith("Error: data-dir \"" + dataDir + "\" not empty or could not be read");
  }
}
