package dev.keelson.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.member.testing.External;
import dev.keelson.server.EtcdFlags;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.Machine;
import dev.keelson.server.TestClient;
import dev.keelson.server.TestCluster;
import dev.keelson.server.admin.SnapshotRestore;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.StorageEnvironment;
import dev.keelson.testing.Seeds;
import dev.keelson.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts restored and copied data directories with seeded combinations of name, address and initial
 * cluster. etcd on its directory, Keelson on etcd's and Keelson on its own must serve the same.
 */
@Timeout(1800)
@Tag("full")
@Tag("safety")
class RelocationComparedTest {
  private static final String[] FAST = {"--heartbeat-interval=20", "--election-timeout=200"};

  @TempDir private Path directory;
  private int copies;

  /** The same member as a directory of etcd and as one of Keelson. */
  private record Source(Path etcd, Path keelson) {}

  private record Served(String value, List<String> names, long id) {}

  @Test
  void aDirectoryStartsWhereverItDoesUnderEtcd() throws Exception {
    External.needsEtcd();
    External.needsEtcdctl();
    Random random = new Random(Seeds.one(RelocationComparedTest.class));
    try (var old = new EtcdFlags();
        var other = new EtcdFlags();
        var absent = new EtcdFlags()) {
      var copied = new Source(directory.resolve("etcd"), directory.resolve("keelson"));
      Path snapshot = write(old, copied);
      var sources = List.of(restore(snapshot), copied);

      for (int round = 0; round < Tier.choose(2, 10); round++) {
        var source = sources.get(round % 2);
        var place = random.nextInt(4) == 0 ? old : other;
        String name = List.of("old", "default", "node1", "node2").get(random.nextInt(4));
        var more = new ArrayList<>(List.of(FAST));
        String self = name + "=" + place.peerUrl();
        var clusters = List.of(self, "old=" + old.peerUrl(), self + ",x=" + absent.peerUrl() + ",");
        more.add("--initial-cluster=" + clusters.get(random.nextInt(3)));
        more.add("--initial-cluster-state=" + (random.nextBoolean() ? "new" : "existing"));
        more.add("--initial-cluster-token=t" + random.nextInt(2));
        more.add("--force-new-cluster=" + (random.nextInt(4) == 0));
        compare(source, place, name, more.toArray(String[]::new));
      }
    }
  }

  private void compare(Source source, EtcdFlags place, String name, String... more)
      throws Exception {
    Served expected;
    try (var etcd = RealEtcd.start(directory, place.of(name, copy(source.etcd), more))) {
      assertThat(RealEtcd.serves(etcd)).as(etcd.logTail()).isTrue();
      expected = served(place);
    }
    assertThat(expected.names).containsExactly(name);
    for (Path data : List.of(source.etcd, source.keelson)) {
      var flags = place.of(name, copy(data), more);
      for (int start = 0; start < 2; start++) {
        try (var server = KeelsonServer.start(EtcdFlags.config(flags))) {
          assertThat(server.awaitPublished()).isTrue();
          assertThat(served(place)).as("%s with %s", data, flags).isEqualTo(expected);
        }
      }
    }
  }

  private static Served served(EtcdFlags place) {
    try (var client = new TestClient(place.clientPort())) {
      String value = client.get("k");
      var members = client.members();
      var names = members.stream().map(member -> member.getName()).toList();
      return new Served(value, names, members.getFirst().getID());
    }
  }

  /** Writes a key with both programs, and returns etcd's snapshot. */
  private Path write(EtcdFlags place, Source into) throws Exception {
    Path snapshot = directory.resolve("snapshot.db");
    try (var etcd = RealEtcd.start(directory, place.of("old", into.etcd, FAST));
        var client = new TestClient(place.clientPort())) {
      var _ = client.put("k", "v");
      run(External.ETCDCTL, "--endpoints=" + place.clientUrl(), "snapshot", "save", "" + snapshot);
      etcd.stop();
    }
    try (var server = place.start("old", into.keelson, FAST);
        var client = new TestClient(place.clientPort())) {
      assertThat(server.awaitPublished()).isTrue();
      var _ = client.put("k", "v");
    }
    return snapshot;
  }

  /** With no flag but the directory, as Kubernetes' guide does it. */
  private Source restore(Path snapshot) throws Exception {
    var into = new Source(directory.resolve("etcd-restored"), directory.resolve("restored"));
    run(RealEtcd.restorer(), "snapshot", "restore", "" + snapshot, "--data-dir=" + into.etcd);
    var config = ServerConfig.of("--data-dir=" + into.keelson);
    var machine = Machine.own(config);
    var tools = new StorageEnvironment(machine.disk(), machine.engines(), machine.random());
    var _ = SnapshotRestore.run(tools, new SnapshotRestore.Source(snapshot, false, 0), config);
    return into;
  }

  private void run(Path program, String... args) throws IOException {
    try (var process = RealEtcd.run(directory, program, List.of(args))) {
      assertThat(process.awaitExit()).as(process.logTail()).isZero();
    }
  }

  private Path copy(Path from) throws IOException {
    Path copy = TestCluster.copy(from, directory.resolve("copy" + copies++));
    return Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rwx------"));
  }
}
