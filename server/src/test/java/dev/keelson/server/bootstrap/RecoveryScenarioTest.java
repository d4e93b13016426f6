package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.ClusterVersionRecord;
import dev.keelson.api.etcdserverpb.MemberUpdateRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.raft.Bytes;
import dev.keelson.server.Machine;
import dev.keelson.server.MemberStop;
import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import dev.keelson.server.admin.DirectoryExamination;
import dev.keelson.server.admin.StoppedMember;
import dev.keelson.server.admin.Survivors;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.version.ClusterVersion;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.StorageEnvironment;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.snapshot.StateDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is left of a cluster that lost its majority. */
@Tag("MB-recover")
@Timeout(300)
@Tag("full")
class RecoveryScenarioTest {
  /** Three members that were stopped: the last one misses a write. */
  @TempDir private static Path stopped;

  private static long revision;

  @TempDir private Path directory;
  private final List<StoppedMember> opened = new ArrayList<>();

  @BeforeAll
  static void stopACluster() throws StartException {
    try (var cluster = new TestCluster(stopped, 3).startAll()) {
      cluster.client(0).put("k", "old");
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> cluster.client(2).range("k", true).getKvsCount() > 0);
      cluster.stop(2);
      revision = cluster.client(0).put("k", "new");
    }
  }

  @AfterEach
  void close() throws IOException {
    for (var member : opened) {
      member.close();
    }
  }

  /** A copy of a stopped member's directory, in which a test may do as it likes. */
  private Path copy(int member) throws IOException {
    return TestCluster.copy(stopped.resolve("m" + member), directory.resolve("m" + member));
  }

  private static Machine own(Path dataDir) {
    try {
      return Machine.own(ServerConfig.of("--data-dir=" + dataDir));
    } catch (ConfigException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private StoppedMember open(Path dataDir) throws IOException {
    var machine = own(dataDir);
    var tools = new StorageEnvironment(machine.disk(), machine.engines(), machine.random());
    var member = StoppedMember.open(tools, dataDir, Optional.empty());
    opened.add(member);
    return member;
  }

  private Survivors compare(Path... dataDirs) throws IOException {
    var members = new ArrayList<StoppedMember>();
    for (var dataDir : dataDirs) {
      members.add(open(dataDir));
    }
    return Survivors.of(members);
  }

  /** Makes the copy of this member the only one of its cluster. */
  private void recover(int member, long raiseRevision) throws IOException {
    compare(copy(member)).recover(raiseRevision);
    close();
    opened.clear();
  }

  @Test
  void aSurvivorGoesOnAloneAndTheOthersAreAddedAgain() throws IOException, StartException {
    recover(0, 0);

    try (var cluster = new TestCluster(directory, 1, "--election-timeout=1000").startAll()) {
      var client = cluster.client(0);
      assertThat(client.get("k")).isEqualTo("new");
      assertThat(client.members()).hasSize(1);
      long next = client.put("k", "alone");
      assertThat(next).isEqualTo(revision + 1);

      // It keeps its old address, at which nobody is in this test.
      var _ =
          client
              .cluster()
              .memberUpdate(
                  MemberUpdateRequest.newBuilder()
                      .setID(client.members().getFirst().getID())
                      .addPeerURLs(cluster.peerUrl(0))
                      .build());
      int added = cluster.addPorts(0);
      long id = client.addMember(cluster.peerUrl(added), true).getMember().getID();
      cluster.start(added);
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .ignoreExceptions()
          .until(() -> client.promoteMember(id).getMembersCount() == 2);
      int hash = client.hash(next).getHash();
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .ignoreExceptions()
          .until(() -> cluster.client(added).hash(next).getHash() == hash);
    }
  }

  /** Clients may have seen revisions that only the lost members had. */
  @Test
  void noRevisionComesTwiceIfTheRevisionIsRaised() throws IOException, StartException {
    recover(0, 1_000);

    try (var cluster = new TestCluster(directory, 1).startAll()) {
      var client = cluster.client(0);
      assertThat(client.get("k")).isEqualTo("new");
      assertThat(client.put("k", "next")).isEqualTo(revision + 1_000 + 1);
      var before =
          RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setRevision(revision);
      assertThatThrownBy(() -> client.kv().range(before.build()))
          .hasMessageContaining("required revision has been compacted");
    }
  }

  /** Only that: all else is there, and its revision does not come again. */
  @Test
  void whatOnlyTheOthersHadIsLost() throws IOException, StartException {
    recover(2, 1_000);

    try (var cluster = new TestCluster(directory, 3, "--election-timeout=1000")) {
      cluster.start(2);
      assertThat(cluster.client(2).get("k")).isEqualTo("old");
      assertThat(cluster.client(2).put("k", "next")).isGreaterThan(revision);
    }
  }

  @Test
  void theNewestIsFoundAndWhatItMayLackIsTold() throws IOException {
    var survivors = compare(copy(2), copy(0));

    assertThat(survivors.newest().name()).isEqualTo("m0");
    assertThat(survivors.newest().latest().revision()).isEqualTo(revision);
    assertThat(survivors.areMajority()).isTrue();
    assertThat(survivors.mayLackWrites()).isFalse();
    assertThat(survivors.missing()).extracting(Member::name).containsExactly("m1");
    var alone = Survivors.of(opened.subList(0, 1));
    assertThat(alone.areMajority()).isFalse();
    assertThat(alone.mayLackWrites()).isTrue();
  }

  // ---- By the flag of etcd ----------------------------------------------------------------------

  @Test
  void twoMembersCanBeForcedAgainOnlyWhileTheOtherIsDown() throws IOException, StartException {
    copy(0);
    try (var cluster = new TestCluster(directory, 1)) {
      cluster.start(0, "--force-new-cluster");
      var client = cluster.client(0);
      assertThat(client.get("k")).isEqualTo("new");
      cluster.stop(0);
      cluster.start(0, "--force-new-cluster");
      assertThat(client.members()).hasSize(1);

      int second = cluster.addPorts(0);
      var _ = client.addMember(cluster.peerUrl(second), false);
      cluster.start(second, "--force-new-cluster");
      Awaitility.await()
          .ignoreExceptions()
          .until(() -> cluster.client(second).put("k", "both") > 0);
      cluster.stop(0);
      assertThatThrownBy(() -> cluster.start(0, "--force-new-cluster"))
          .isInstanceOf(StartException.class)
          .hasMessageContaining("--force-new-cluster was already applied at an earlier start");

      cluster.stop(second);
      assertThatThrownBy(() -> cluster.start(second, "--force-new-cluster"))
          .as("the flag has been set since this member's first start")
          .hasMessageContaining("was already applied");
      cluster.start(0, "--force-new-cluster");

      assertThat(client.get("k")).isEqualTo("both");
      assertThat(client.members()).hasSize(1);
    }
  }

  @Test
  void returningMembersThatAForcedMemberHasRemovedStopAndKeepTheirNewerWrites() throws Exception {
    try (var cluster = new TestCluster(directory, 3).startAll()) {
      cluster.client(0).put("k", "old");
      cluster.stop(0);
      Awaitility.await().ignoreExceptions().until(() -> cluster.client(1).put("k", "new") > 0);
      cluster.stop(1);
      cluster.stop(2);

      cluster.start(0, "--force-new-cluster");

      for (int member : List.of(1, 2)) {
        cluster.start(member);
        assertThat(cluster.server(member).awaitTermination()).isEqualTo(new MemberStop.Removed());
        cluster.stop(member);
        assertThat(cluster.home(member).resolve("EXCLUDED"))
            .content()
            .contains("may hold acknowledged writes that the cluster lacks");
        assertThat(
                DirectoryExamination.of(cluster.dataDir(member).toString(), Optional.empty())
                    .findings())
            .anyMatch(finding -> finding.problem().contains("may hold acknowledged writes"));
      }
      cluster.stop(0);
      cluster.start(1, "--force-new-cluster");
      assertThat(cluster.client(1).get("k")).isEqualTo("new");
    }
  }

  @Test
  void theFlagDoesNotAdviseToReplaceAMemberWithACorruptStore() throws IOException {
    try (var files = Files.walk(copy(0))) {
      for (var file : files.filter(path -> path.toString().contains("MANIFEST-")).toList()) {
        Files.writeString(file, "corrupt".repeat(100));
      }
    }
    try (var cluster = new TestCluster(directory, 1, "--force-new-cluster")) {
      assertThatThrownBy(() -> cluster.start(0))
          .isExactlyInstanceOf(StartException.class)
          .hasMessageStartingWith("cannot use ")
          .hasMessageNotContaining("replace the member");
    }
  }

  // ---- What is refused --------------------------------------------------------------------------

  private void refused(ThrowingCallable use, String reason) throws IOException {
    var before = contents();
    assertThatThrownBy(use).isInstanceOf(IOException.class).hasMessageContaining(reason);
    assertThat(contents()).isEqualTo(before);
  }

  /** All files but the locks, which stay when they are released. */
  private Map<Path, ByteString> contents() throws IOException {
    var found = new TreeMap<Path, ByteString>();
    try (var files = Files.walk(directory)) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        if (!file.endsWith("LOCK")) {
          found.put(file, ByteString.copyFrom(Files.readAllBytes(file)));
        }
      }
    }
    return found;
  }

  @ParameterizedTest
  @CsvSource({
    "member/MEMBER, the file MEMBER is missing",
    "member/state/CURRENT, CURRENT is missing",
    "member/wal, has no WAL in",
    "member/wal/*.wal, is missing from",
    "member/state/store-1/*.sst, .sst"
  })
  void halfACopyIsRefused(String lost, String reason) throws IOException {
    Path dataDir = copy(0);
    int name = lost.lastIndexOf('/') + 1;
    Path parent = dataDir.resolve(lost.substring(0, name));
    try (var found = Files.newDirectoryStream(parent, lost.substring(name))) {
      for (var file : found) {
        delete(file);
      }
    }

    refused(() -> open(dataDir), reason);
  }

  private static void delete(Path path) throws IOException {
    try (var files = Files.walk(path)) {
      for (var file : files.toList().reversed()) {
        Files.delete(file);
      }
    }
  }

  @Test
  @Tag("UP-mixed")
  void dataOfALaterVersionIsRefused() throws IOException, StartException {
    Path dataDir = copy(0);
    var machine = own(dataDir);
    var state = StateDirectory.find(machine.disk(), dataDir.resolve("member/state"));
    try (var store = MvccStore.open(machine.engines().open(state), machine.tuning().store())) {
      var later = ClusterVersionRecord.newBuilder().setMinor(ClusterVersion.NEWEST + 1).build();
      store.putNote("cluster-version", Bytes.wrap(later.toByteArray()));
      store.commitBatch(store.applied());
      store.flush();
    }

    refused(() -> open(dataDir), "has cluster version 3.8, but this build supports up to 3.7");
    try (var cluster = new TestCluster(directory, 1)) {
      assertThatThrownBy(() -> cluster.start(0))
          .isInstanceOf(StartException.class)
          .hasMessageContaining("start the version that wrote it");
    }
  }

  @Test
  void membersOfTwoClustersAreNotCompared() throws IOException, StartException {
    try (var other = new TestCluster(directory.resolve("other"), 1)) {
      other.start(0);
    }
    Path mine = copy(0);

    refused(() -> compare(mine, directory.resolve("other/m0")), "belong to different clusters");
  }

  @Test
  void anOldCopyOfAMemberIsNoSecondMember() throws IOException {
    Path first = copy(0);
    Path second = TestCluster.copy(first, directory.resolve("copy"));

    refused(() -> compare(first, second), "both belong to member m0");
  }

  @Test
  void survivorsThatWentOnApartAreNotCompared() throws IOException {
    recover(0, 0);
    recover(1, 0);

    refused(() -> compare(directory.resolve("m0"), directory.resolve("m1")), "have diverged");
  }

  @Test
  void aDirectoryInUseIsLeftAlone() throws IOException, StartException {
    try (var cluster = new TestCluster(directory, 1).startAll()) {
      assertThatThrownBy(() -> open(cluster.dataDir(0))).hasMessageContaining("is in use");
      assertThat(cluster.client(0).put("k", "1")).isPositive();
    }
  }

  @Test
  void anEmptyDirectoryStaysEmpty() throws IOException {
    refused(() -> open(directory), "is not a complete data directory");
    assertThat(directory).isEmptyDirectory();
  }
}
