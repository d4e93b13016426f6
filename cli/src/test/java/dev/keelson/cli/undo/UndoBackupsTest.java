package dev.keelson.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.cli.ctl.Run;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.server.TestCluster;
import dev.keelson.server.backup.AgeKey;
import dev.keelson.server.backup.BackupDirectory;
import dev.keelson.server.backup.SavedRevisions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which backups {@code undo} accepts, and what users without the root role can undo. */
@Tag("safety")
@Tag("full")
class UndoBackupsTest {
  @TempDir private Path directory;

  private TestStore start(String backups) {
    Path location = directory.resolve(backups);
    var store =
        new TestStore(
            EmbeddedCluster.builder()
                .onDisk(directory.resolve(backups + "-data"))
                .flag("backup-dir", location.toString())
                .flag("bcrypt-cost", "4"),
            directory);
    store.awaitBackup(location);
    return store;
  }

  private void compactAndAwaitSaved(TestStore store, String backups, long revision) {
    store.compact(revision);
    var place = new BackupDirectory(new PosixDisk(), directory.resolve(backups));
    await()
        .atMost(TestStore.LONG)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> SavedRevisions.candidates(place).getFirst().lastRevision() >= revision);
  }

  private Path copy(String backups, String name) throws IOException {
    Path copy = Files.createDirectory(directory.resolve(name));
    try (var files = Files.list(directory.resolve(backups))) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    return copy;
  }

  /** Does not wait for backups to grow. */
  private Run undo(TestStore store, String line) {
    var space = new SortedSpool.Space(directory, 1 << 20);
    return store.undo(
        line + " --yes", new UndoCommand.Tuning(space, TestStore.LONG, Duration.ZERO, r -> r));
  }

  @Test
  void onlyBackupsOfThisClusterAreUsed() throws IOException {
    try (var store = start("own");
        var other = start("other")) {
      store.put("/a", "own");
      other.put("/a", "other");
      store.delete("/a");
      compactAndAwaitSaved(store, "own", 3);
      compactAndAwaitSaved(other, "other", other.delete("/a"));
      String foreign = "undo 3 --backups=" + directory.resolve("other");

      assertThat(undo(store, foreign).said()).contains("nothing shows that the backups");

      store.put("/b", "own");
      compactAndAwaitSaved(other, "other", other.put("/b", "other"));

      assertThat(undo(store, foreign).said()).contains("belong to another cluster");
      assertThat(store.values("/a")).isEmpty();

      Path mixed = copy("own", "mixed");
      try (var files = Files.list(directory.resolve("other"))) {
        for (Path file : files.toList()) {
          Files.copy(file, mixed.resolve(file.getFileName()));
        }
      }

      assertThat(undo(store, "undo 3 --backups=" + mixed).exitCode()).isZero();
      assertThat(store.values("/a")).isEqualTo(Map.of("/a", "own"));
    }
  }

  @Test
  void revisionThatOnlyAnotherTimelineHasIsReportedAsSuch() {
    try (var other = start("shared")) {
      compactAndAwaitSaved(other, "shared", other.put("/other", "v"));
    }
    Path data = directory.resolve("data");
    try (var store = new TestStore(EmbeddedCluster.builder().onDisk(data), directory)) {
      store.put("/a", "1");
      store.compact(store.put("/a", "2"));
    }
    String location = directory.resolve("shared").toString();
    try (var store =
        new TestStore(
            EmbeddedCluster.builder().onDisk(data).flag("backup-dir", location), directory)) {
      assertThat(store.run("snapshot backup").exitCode()).isZero();

      assertThat(undo(store, "undo /a --to=2").said())
          .contains("only in timeline", "snapshot status")
          .doesNotContain("put a key");
    }
  }

  @Test
  void aHistoryThatTheClusterHasAbandonedIsNotUsed() throws IOException {
    Path data = directory.resolve("data");
    Path backups = directory.resolve("own");
    Supplier<TestStore> withBackups =
        () ->
            new TestStore(
                EmbeddedCluster.builder().onDisk(data).flag("backup-dir", backups.toString()),
                directory);
    try (var store = withBackups.get()) {
      store.awaitBackup(backups);
      store.put("/a", "1");
    }
    Path copy = TestCluster.copy(data, directory.resolve("copy"));
    try (var store = withBackups.get()) {
      store.put("/abandoned", "1");
      compactAndAwaitSaved(store, "own", store.put("/abandoned2", "1"));
    }
    TestCluster.delete(data);
    Files.move(copy, data);
    try (var store = new TestStore(EmbeddedCluster.builder().onDisk(data), directory)) {
      store.put("/real1", "1");
      store.put("/real2", "1");
      store.put("/real3", "1");
      store.compact(store.put("/real4", "1"));
    }

    try (var store = withBackups.get()) {
      compactAndAwaitSaved(store, "own", store.put("/real5", "1"));

      var run = undo(store, "undo / --to=4 --prune");
      assertThat(run.exitCode()).as(run.said()).isOne();
      assertThat(run.said()).contains("they have writes that it does not have");
      assertThat(store.values("/")).containsKey("/real1").doesNotContainKey("/abandoned");
    }
  }

  @Test
  void backupsThatEndEarlyGiveAnErrorOrAWarning() throws IOException {
    try (var store = start("own")) {
      store.put("/a", "v");
      long saved = store.delete("/a");
      compactAndAwaitSaved(store, "own", saved);
      Path old = copy("own", "old");
      store.put("/b", "v");
      long later = store.delete("/b");
      store.compact(store.put("/c", "v"));

      assertThat(undo(store, "undo " + later + " --backups=" + old).said())
          .contains("no usable backup", "cover revisions 1 to 3");
      String lacking = undo(store, "undo " + (later - 1) + " --backups=" + old).said();
      assertThat(lacking).contains("lack revision 4.");
      assertThat(store.shell().follow(lacking, "snapshot status")).containsPattern("\\b3\\b");
      assertThat(undo(store, "undo " + saved + " --backups=" + old).said())
          .contains("nor its backups have revisions 4 to 5", "1 key restored");
    }
  }

  @Test
  void encryptedBackupsNeedTheIdentity() throws IOException {
    var key = AgeKey.generate(directory.resolve("key"));
    var wrong = AgeKey.generate(directory.resolve("wrong"));
    Path backups = directory.resolve("own");
    var builder =
        EmbeddedCluster.builder()
            .onDisk(directory.resolve("data"))
            .flag("backup-dir", backups.toString())
            .flag("backup-encrypt-to", key.publicKey());
    try (var store = new TestStore(builder, directory)) {
      store.awaitBackup(backups);
      store.put("/a", "v");
      compactAndAwaitSaved(store, "own", store.delete("/a"));

      assertThat(undo(store, "undo 3").said()).contains("--identity");
      assertThat(undo(store, "undo 3 --identity=" + wrong.file()).exitCode()).isOne();
      assertThat(store.values("/a")).isEmpty();
      assertThat(undo(store, "undo 3 --identity=" + key.file()).exitCode()).isZero();
      assertThat(store.values("/a")).isEqualTo(Map.of("/a", "v"));
    }
  }

  @Test
  void userUndoesOnlyWithinItsPermissions() {
    try (var store = start("own")) {
      store.put("/app/a", "v");
      store.put("/read/a", "v");
      long deleted = store.delete("/");
      // A user can match the backups to the cluster only by keys under the prefix.
      store.put("/app/later", "v");
      compactAndAwaitSaved(store, "own", store.put("/read/later", "v"));
      for (String line :
          new String[] {
            "user add root:pw",
            "user grant-role root root",
            "user add app:pw",
            "role add app",
            "role grant-permission app readwrite /app/ --prefix",
            "role grant-permission app read /read/ --prefix",
            "user grant-role app app",
            "auth enable"
          }) {
        assertThat(store.run(line).exitCode()).as(line).isZero();
      }
      String undo = "undo " + deleted + " --user=app:pw";
      String backups = " --backups=" + directory.resolve("own");

      assertThat(undo(store, undo).said()).contains("permission denied", "--prefix=PREFIX");
      assertThat(undo(store, undo + " --prefix=/app/").said()).contains("Add --backups=LOCATION");
      assertThat(undo(store, undo + " --prefix=/read/" + backups).said())
          .contains("permission denied: you must be allowed to write");
      assertThat(undo(store, undo + " --prefix=/app/" + backups).said())
          .contains("Done: 1 key restored.", "--prefix=/app/", "--user=app\n")
          .doesNotContain("pw");
    }
  }
}
