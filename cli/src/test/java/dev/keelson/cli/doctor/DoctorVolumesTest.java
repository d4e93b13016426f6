package dev.keelson.cli.doctor;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.disk.PrivateFiles;
import dev.keelson.server.bootstrap.DirectoryFixture;
import dev.keelson.storage.mvcc.engine.EngineConfig;
import dev.keelson.storage.mvcc.engine.RocksEngines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DoctorVolumesTest {
  @TempDir private Path root;
  private Path data;

  @BeforeEach
  void createMember() throws IOException {
    var fixture =
        new DirectoryFixture(new PosixDisk(), new RocksEngines(EngineConfig.small()), root);
    requireNonNull(DirectoryFixture.states().get("member")).create(fixture);
    data = fixture.dataDir();
  }

  @Test
  void formerDataOnAVolumeIsListed() throws IOException {
    Path link = data.resolve("member/wal");
    Files.createSymbolicLink(link, Files.move(link, root.resolve("volume")));
    Files.createDirectory(link.resolve("member.lost"));

    assertThat(report().about(data.toString(), "member/wal/member.lost").level()).isEqualTo("note");
  }

  @Test
  void linkThatAnEarlierReleaseHasMovedAsideIsAProblem() throws IOException {
    Path link = Files.createDirectory(data.resolve("member.lost")).resolve("wal");
    Files.createSymbolicLink(link, Files.createDirectory(root.resolve("volume")));

    assertThat(report().problems())
        .singleElement()
        .satisfies(
            one -> assertThat(one.text()).contains("link or a mount point", link.toString()));
  }

  private DoctorReport report() {
    PrivateFiles.restrictTree(root);
    return DoctorReport.of(data.toString(), Map.of());
  }
}
