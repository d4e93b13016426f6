package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthRoleAddRequest;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.SnapshotRequest;
import dev.keelson.server.Machine;
import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import dev.keelson.server.admin.PeerMembers;
import dev.keelson.server.admin.SnapshotRestore;
import dev.keelson.server.cluster.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** One member with another history under the same cluster ID does not disturb a quorum. */
@Timeout(400)
@Tag("full")
@Tag("safety")
class OutsiderScenarioTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir private Path directory;

  @Test
  void restoredMajorityIgnoresAnOldMemberWhichRejoinsOnceEmptied() throws Exception {
    try (var cluster = new TestCluster(directory, 3).startAll();
        var log = new Rejections()) {
      await().atMost(PATIENCE).until(cluster.server(2)::knowsAll);
      cluster.client(0).put("k", "saved");
      Path backup = save(cluster);
      cluster.client(2).put("k", "old");
      cluster.stop(0);
      cluster.stop(1);
      await().atMost(PATIENCE).until(() -> !cluster.server(2).status().hasLeader());
      cluster.wipe(0);
      cluster.wipe(1);
      restoreAndStart(cluster, backup, 0, 1);

      log.awaitIgnored(cluster, 2);
      assertThat(cluster.client(0).get("k")).isEqualTo("saved");

      cluster.stop(2);
      cluster.wipe(2);
      cluster.start(2);
      await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .until(() -> cluster.client(2).get("k").equals("saved"));
    }
  }

  @Test
  void majorityIgnoresAForcedMember() throws Exception {
    try (var cluster = new TestCluster(directory, 3).startAll();
        var log = new Rejections()) {
      cluster.client(2).put("k", "before");
      cluster.stop(2);
      cluster.client(0).put("k", "majority");
      assertThat(cluster.client(1).get("k")).isEqualTo("majority");

      var lost =
          new Member(
              cluster.server(0).status().id(), "m0", List.of(cluster.peerUrl(0)), List.of(), false);
      long id = cluster.client(0).status().getHeader().getClusterId();
      await().alias("recover would refuse").until(() -> PeerMembers.hasLeader(lost, id, PATIENCE));
      cluster.start(2, "--force-new-cluster");

      log.awaitIgnored(cluster, 2);
      assertThat(cluster.client(1).get("k")).isEqualTo("majority");
    }
  }

  @Test
  void findsAMemberThatObeysAForcedOne() throws Exception {
    try (var cluster = new TestCluster(directory, 3);
        var log = new Rejections()) {
      var machine = Machine.own(cluster.config(0));
      cluster.start(0, PlantedBugs.obeysEveryPeer(machine, () -> cluster.server(0).close()));
      cluster.start(1);
      cluster.start(2);
      cluster.client(2).put("k", "before");
      cluster.stop(2);
      cluster.start(2, "--force-new-cluster");

      assertThatThrownBy(() -> log.awaitIgnored(cluster, 2))
          .hasMessageContaining("a member has stopped");
      cluster.server(0).awaitTermination();
    }
  }

  @Test
  void newClusterWithOnlyARoleIgnoresAnOldMember() throws Exception {
    try (var cluster = new TestCluster(directory, 3).startAll();
        var log = new Rejections()) {
      await().atMost(PATIENCE).until(cluster.server(2)::knowsAll);
      cluster.client(2).put("k", "old");
      List.of(2, 1, 0).forEach(cluster::stop);
      for (int member = 0; member < 2; member++) {
        cluster.wipe(member);
        cluster.start(member);
      }
      for (int member = 0; member < 2; member++) {
        assertThat(cluster.server(member).awaitPublished()).isTrue();
        var _ =
            AuthGrpc.newBlockingStub(cluster.client(member).channel())
                .withWaitForReady()
                .roleAdd(AuthRoleAddRequest.newBuilder().setName("app" + member).build());
      }
      cluster.start(2);

      log.awaitIgnored(cluster, 2);
    }
  }

  /** Members 1 and 2 have never met, so only their timelines show that they differ. */
  @Test
  void memberOfAnEarlierRestoreIsRefusedByItsTimeline() throws Exception {
    try (var cluster = new TestCluster(directory, 3);
        var log = new Rejections()) {
      Path backup;
      try (var source = new TestCluster(directory.resolve("source"), 1).startAll()) {
        source.client(0).put("k", "saved");
        backup = save(source);
      }
      restoreAndStart(cluster, backup, 0, 2);
      cluster.client(2).put("k", "first restore");
      cluster.stop(2);
      cluster.stop(0);
      cluster.wipe(0);
      restoreAndStart(cluster, backup, 0, 1);
      cluster.client(1).put("k", "second restore");

      cluster.start(2);

      await()
          .atMost(PATIENCE)
          .until(() -> log.lines.stream().anyMatch(line -> line.contains("is in timeline")));
      assertThat(cluster.client(1).get("k")).isEqualTo("second restore");
      assertThat(cluster.server(2).status().hasLeader()).isFalse();
    }
  }

  private static void restoreAndStart(TestCluster cluster, Path backup, int... members)
      throws IOException, StartException {
    for (int member : members) {
      var config = cluster.config(member);
      var _ =
          SnapshotRestore.run(
              Machine.own(config).storage(), new SnapshotRestore.Source(backup, false, 0), config);
      cluster.start(member);
    }
  }

  private Path save(TestCluster cluster) throws IOException {
    var parts =
        MaintenanceGrpc.newBlockingStub(cluster.client(0).channel())
            .snapshot(SnapshotRequest.getDefaultInstance());
    Path file = directory.resolve("backup");
    try (var out = Files.newOutputStream(file)) {
      while (parts.hasNext()) {
        parts.next().getBlob().writeTo(out);
      }
    }
    return file;
  }

  /** Collects the log lines with which members ignore or refuse a peer. */
  private static final class Rejections extends AppenderBase<ILoggingEvent>
      implements AutoCloseable {
    private final Logger logger = (Logger) LoggerFactory.getLogger("dev.keelson.server");
    private final List<String> lines = new CopyOnWriteArrayList<>();

    Rejections() {
      start();
      logger.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
      lines.add(event.getFormattedMessage());
    }

    void awaitIgnored(TestCluster cluster, int outsider) {
      await()
          .atMost(PATIENCE)
          .failFast(
              "a member has stopped",
              () -> !cluster.server(0).isRunning() || !cluster.server(1).isRunning())
          .until(
              () ->
                  lines.stream()
                          .filter(
                              line ->
                                  line.contains(
                                      "ignoring the member at " + cluster.peerUrl(outsider)))
                          .count()
                      == 2);
    }

    @Override
    public void close() {
      logger.detachAppender(this);
    }
  }
}
