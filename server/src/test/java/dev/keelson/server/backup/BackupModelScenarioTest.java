package dev.keelson.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.MoveLeaderRequest;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.server.Machine;
import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import dev.keelson.server.admin.DirectoryRestore;
import dev.keelson.server.admin.RevisionBump;
import dev.keelson.server.admin.SnapshotRestore;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.StorageEnvironment;
import dev.keelson.server.model.ModelClient;
import dev.keelson.server.model.RandomHistory;
import dev.keelson.server.model.StoreImage;
import dev.keelson.server.model.StoreModel;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three real members run a random history, with leader changes and restarts. Their snapshots, each
 * revision in their backups, and members restored from backups and from a data directory must equal
 * the model.
 */
@Tag("full")
@Timeout(600)
@Tag("safety")
class BackupModelScenarioTest {
  private static final int MEMBERS = 3;
  private static final int COMMANDS = 120;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir private Path directory;

  static LongStream seeds() {
    return Seeds.of(BackupModelScenarioTest.class, 1);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void everyCopyEqualsTheModel(long seed) throws IOException, StartException {
    var history = new RandomHistory(seed);
    var model = history.model();
    String[] flags = {"--backup-dir=" + backups(), "--bcrypt-cost=4", "--election-timeout=3000"};
    try (var cluster = new TestCluster(directory.resolve("old"), MEMBERS, flags).startAll()) {
      awaitSaved(model);
      run(cluster, history, new Random(seed));
      awaitSaved(model);
    }

    for (long revision = 1; revision <= model.last().revision(); revision++) {
      var image = saved(new Wanted.AtRevision(revision));
      model.assertKeys(image);
      assertThat(image.settings()).as("revision %d", revision).isIn(model.settingsAt(revision));
    }
    long middle = model.last().revision() / 2;
    var restored =
        served(
            "from-backups",
            (tools, config) ->
                SnapshotRestore.run(tools, place(), new Wanted.AtRevision(middle), 0, config));
    assertThat(restored.revision()).isEqualTo(middle);
    model.assertKeys(restored);
    assertThat(restored.settings()).isIn(model.settingsAt(middle));
    var member = new DirectoryRestore.Source(directory.resolve("old/m0"), Optional.empty(), false);
    model.assertIsNewest(
        served(
            "from-member",
            (tools, config) ->
                DirectoryRestore.run(tools, member, new RevisionBump(0, 0), config)));
  }

  private void run(TestCluster cluster, RandomHistory history, Random random)
      throws IOException, StartException {
    for (int command = 1; command <= COMMANDS; command++) {
      int member = random.nextInt(MEMBERS);
      client(cluster, member).send(history.next());
      if (command % 40 == 20) {
        moveLeaderTo(cluster, member);
      } else if (command % 40 == 30) {
        // A restart forgets unsaved state changes; BackupModelTest covers that case.
        awaitSaved(history.model());
        moveLeaderTo(cluster, (member + 1) % MEMBERS);
        cluster.stop(member);
        cluster.start(member);
      } else if (command % 3 == 0) {
        history.model().assertIsNewest(snapshot(cluster, random.nextInt(MEMBERS)));
      }
    }
    history.model().assertIsNewest(snapshot(cluster, 0));
  }

  private static ModelClient client(TestCluster cluster, int member) {
    return new ModelClient(cluster.client(member).channel());
  }

  private StoreImage snapshot(TestCluster cluster, int member) throws IOException {
    return client(cluster, member).snapshot(directory.resolve("snapshot.db"));
  }

  private static MaintenanceGrpc.MaintenanceBlockingStub maintenance(TestCluster cluster, int to) {
    return MaintenanceGrpc.newBlockingStub(client(cluster, to).asRoot())
        .withDeadlineAfter(60, TimeUnit.SECONDS);
  }

  /** Returns once every member follows the new leader, so that no write has an unknown outcome. */
  private static void moveLeaderTo(TestCluster cluster, int target) {
    var request = StatusRequest.getDefaultInstance();
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(
            () -> {
              long id = maintenance(cluster, target).status(request).getHeader().getMemberId();
              boolean agreed = true;
              for (int member = 0; member < MEMBERS; member++) {
                var status = maintenance(cluster, member).status(request);
                agreed &= status.getLeader() == id;
                if (member != target && status.getLeader() == status.getHeader().getMemberId()) {
                  var move = MoveLeaderRequest.newBuilder().setTargetID(id).build();
                  var _ = maintenance(cluster, member).moveLeader(move);
                }
              }
              return agreed;
            });
  }

  private Path backups() {
    return directory.resolve("backups");
  }

  private BackupDirectory place() {
    return new BackupDirectory(new PosixDisk(), backups());
  }

  private StoreImage saved(Wanted wanted) throws IOException {
    try (var saved = SavedStore.open(place(), wanted, place())) {
      return StoreImage.of(saved);
    }
  }

  private void awaitSaved(StoreModel model) {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() -> model.assertIsNewest(saved(new Wanted.Newest())));
  }

  @FunctionalInterface
  private interface Restore {
    SnapshotRestore.Restored run(StorageEnvironment tools, ServerConfig config) throws IOException;
  }

  /** Restores a member, starts it, and returns what it holds. */
  private StoreImage served(String name, Restore restore) throws IOException, StartException {
    try (var cluster = new TestCluster(directory.resolve(name), 1, "--bcrypt-cost=4")) {
      var machine = Machine.own(cluster.config(0));
      var tools = new StorageEnvironment(machine.disk(), machine.engines(), machine.random());
      assertThat(restore.run(tools, cluster.config(0)).warnings()).isEmpty();
      return snapshot(cluster.startAll(), 0);
    }
  }
}
