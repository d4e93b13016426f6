package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.Command;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.HardState;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.DirectoryState;
import dev.keelson.server.model.RandomHistory;
import dev.keelson.storage.wal.Wal;
import dev.keelson.storage.wal.WalConfig;
import dev.keelson.storage.wal.WalIdentity;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code snapshot restore} from the data directory of a Keelson member. */
@Tag("full")
@Timeout(300)
@Tag("safety")
class DataDirectoryRestoreTest {
  /** A member of 915c460 that was killed with more in its WAL than in its store. */
  private static final Path RELEASED =
      Path.of(
          System.getProperty("keelson.root"),
          "integrations/testkit/src/test/resources/dev/keelson/testkit/released-data.zip");

  @TempDir private Path folder;

  static LongStream seeds() {
    return Seeds.of(DataDirectoryRestoreTest.class, 1);
  }

  private static Map<Path, String> contents(Path directory) throws IOException {
    var contents = new TreeMap<Path, String>();
    try (var files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        int hash = Arrays.hashCode(Files.readAllBytes(file));
        contents.put(file, hash + " " + Files.getLastModifiedTime(file));
      }
    }
    return contents;
  }

  private static void copy(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  @Test
  void theFirstReleasesLayoutIsRestoredWithItsWalAndLeftUnchanged() throws Exception {
    Archives.unpack(RELEASED, folder);
    var before = contents(folder.resolve("m0"));
    try (var member = new ModelMember(folder.resolve("new"))) {
      assertThat(member.restore(folder.resolve("m0")).said()).startsWith("restored revision 536 ");
      assertThat(contents(folder.resolve("m0"))).isEqualTo(before);

      var environment =
          Map.of("KEELSON_ENDPOINTS", member.start().endpoint(), "ETCDCTL_DIAL_TIMEOUT", "60s");
      String hash = "endpoint hashkv --rev=536 --user=root:secret --command-timeout=60s";
      assertThat(Run.of(hash, environment).said()).contains("4182774894");
    }
  }

  @Test
  void theFirstReleasesLayoutIsSalvagedAndLeftUnchanged() throws Exception {
    Archives.unpack(RELEASED, folder);
    var before = contents(folder.resolve("m0"));
    var words = List.of("snapshot", "salvage", folder + "/m0", folder + "/salvaged.db");

    assertThat(Run.of(words, "", Map.of()).said())
        .contains("at revision 536 ", "Authentication is enabled", "No key is lost");
    assertThat(contents(folder.resolve("m0"))).isEqualTo(before);
  }

  /**
   * A kill leaves an older store and the WAL of the running member. The store is copied while the
   * member is stopped, because RocksDB replaces files at any time. The WAL is only appended to.
   */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aKilledMemberWithASeparateWalEqualsTheModel(long seed) throws Exception {
    var history = new RandomHistory(seed);
    Path data = folder.resolve("data");
    Path killed = folder.resolve("killed");
    Path wal = folder.resolve("wal");
    try (var member = new ModelMember(data)) {
      member.start("--wal-dir=" + wal);
    }
    copy(data, killed);
    try (var restored = new ModelMember(folder.resolve("new"))) {
      try (var member = new ModelMember(data).start("--wal-dir=" + wal)) {
        for (int i = 0; i < 100; i++) {
          member.client().send(history.next());
        }
        assertThat(restored.restore(data, "--source-wal-dir=" + wal).said())
            .contains("is in use by another process: stop the member first");
        Files.createDirectory(folder.resolve("killed-wal"));
        try (var segments = Files.newDirectoryStream(wal, "*.wal")) {
          for (Path segment : segments) {
            copy(segment, folder.resolve("killed-wal/" + segment.getFileName()));
          }
        }
      }

      assertThat(restored.restore(killed).said()).contains("--source-wal-dir");
      var run = restored.restore(killed, "--source-wal-dir=" + folder.resolve("killed-wal"));

      assertThat(run.exitCode()).as(run.said()).isZero();
      history.model().assertIsNewest(restored.start().image());
    }
  }

  @Test
  void entriesThatAreNotKnownAsCommittedNeedConsent() throws IOException {
    Archives.unpack(RELEASED, folder);
    Path ofThree = folder.resolve("of-three");
    String members = "--initial-cluster=default=http://localhost:2380,b=http://b:1,c=http://c:1";
    assertThat(restore(folder.resolve("m0"), ofThree, members).exitCode()).isZero();
    appendPuts(ofThree.resolve("member"));

    assertThat(restore(ofThree, folder.resolve("committed"), "--name=default").said())
        .startsWith("Warning: the last 1 entries in the WAL")
        .contains("restored revision 537 ");
    assertThat(restore(ofThree, folder.resolve("all"), "--include-uncommitted").said())
        .startsWith("restored revision 538 ");
  }

  private static Run restore(Path from, Path to, String flag) {
    var words = List.of("snapshot", "restore", from.toString(), "--data-dir=" + to, flag);
    return Run.of(words, "", Map.of());
  }

  /** Appends two puts, and marks the first as committed. */
  private static void appendPuts(Path home) throws IOException {
    var disk = new PosixDisk();
    var member =
        ((DirectoryState.MemberData)
                DataDirectory.of(disk, home.resolve(".."), Optional.empty()).inspect())
            .file()
            .identity();
    var identity = new WalIdentity(member.clusterId(), member.memberId());
    var put = Command.newBuilder();
    put.getPutBuilder().setKey(ByteString.copyFromUtf8("late"));
    put.getCallerBuilder().setMember(true);
    var payload = Bytes.wrap(put.build().toByteArray());
    try (var wal = Wal.open(disk, home.resolve("wal"), identity, WalConfig.DEFAULT)) {
      long first = wal.lastIndex() + 1;
      wal.append(
          List.of(
              new Entry(2, first, EntryType.COMMAND, payload),
              new Entry(2, first + 1, EntryType.COMMAND, payload)),
          new HardState(2, 0, first));
      wal.sync();
    }
  }
}
