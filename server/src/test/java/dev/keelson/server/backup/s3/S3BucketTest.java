package dev.keelson.server.backup.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.keelson.etcd.store.SnapshotStatus;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.backup.BackupDirectory;
import dev.keelson.server.backup.BackupPlace;
import dev.keelson.server.backup.BackupPlace.Stored;
import dev.keelson.server.backup.BucketContent;
import dev.keelson.server.backup.Coverage;
import dev.keelson.server.backup.EtcdImage;
import dev.keelson.server.backup.SavedRevisions;
import dev.keelson.server.backup.SavedStore;
import dev.keelson.server.backup.SavedTimeline;
import dev.keelson.server.backup.Wanted;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.support.age.Identities;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class S3BucketTest {
  @TempDir private Path folder;

  private final MvccStore store =
      MvccStore.open(
          MemoryEngine.open(new SimulatedDisk(1), Path.of("/state")), MvccConfig.defaults());
  private final S3Double server;
  private final S3Bucket bucket;

  S3BucketTest() throws IOException {
    server = new S3Double();
    bucket =
        new S3Bucket(new BackupLocation.Bucket("backups", "a/b/"), server::client, Identities.NONE);
  }

  @BeforeEach
  void fill() {
    put(100);
  }

  private void put(int bytes) {
    var value = new byte[bytes];
    new Random(bytes).nextBytes(value);
    var txn = store.begin();
    txn.put(Bytes.wrap(new byte[] {1}), Bytes.wrap(value), 0);
    txn.commit();
    store.commitBatch(new LogPosition(1, store.applied().index() + 1));
  }

  private void save(String name) throws IOException {
    try (var view = store.openView()) {
      bucket.save(name, EtcdImage.of(view.content(), _ -> {}), _ -> {});
    }
  }

  private SnapshotStatus status(String name) throws IOException {
    Path copy = folder.resolve(name);
    try (var in = bucket.read(name)) {
      var _ = Files.copy(in, copy);
    }
    return SnapshotStatus.read(copy);
  }

  @Test
  void objectsAreWrittenReadListedAndDeleted() throws IOException {
    save("x-small");
    bucket.append("y", new byte[] {1, 2, 3});

    assertThat(status("x-small").revision()).isEqualTo(2);
    assertThat(bucket.read("y").readAllBytes()).containsExactly(1, 2, 3);
    assertThat(server.objects()).containsOnlyKeys("backups/a/b/x-small", "backups/a/b/y");
    assertThat(bucket.list("y")).containsExactly(new Stored("y", 3, S3Double.WRITTEN));

    bucket.delete("y");

    assertThat(bucket.list("")).extracting(Stored::name).containsExactly("x-small");
  }

  @Test
  void aLargeOneIsSentInParts() throws IOException {
    for (int i = 0; i < 5; i++) {
      put(4_000_000 + i);
    }

    save("large");

    assertThat(status("large").revision()).isEqualTo(7);
    assertThat(server.openParts()).isZero();
  }

  @Test
  void anUploadThatIsBrokenOffLeavesNothing() throws IOException {
    for (int i = 0; i < 5; i++) {
      put(4_000_000 + i);
    }
    try (var view = store.openView()) {
      var reads = new int[1];
      var image =
          EtcdImage.of(
              view.content(),
              _ -> {
                if (++reads[0] == 12) { // the last but one of the second reading
                  throw new IOException("enough");
                }
              });
      assertThatThrownBy(() -> bucket.save("large", image, _ -> {})).hasMessage("enough");
    }

    assertThat(server.openParts()).isZero();
    assertThat(server.objects()).isEmpty();
  }

  @Test
  void theNextBackupAbortsUploadsThatAKilledMemberLeft() throws IOException {
    var others = List.of("backups/a/b/keelson-c/keelson-1.db", "backups/a/keelson-1.db");
    server.uploads().addAll(others);
    server.uploads().add("backups/a/b/keelson-20260102T030405Z-1-0000beef.db");

    save("next");

    assertThat(server.uploads()).containsExactlyInAnyOrderElementsOf(others);
  }

  @Test
  void nameOfAFailedBackupIsNotUsedAgain() throws IOException {
    server.refuse(408, "Timeout");
    assertThatThrownBy(() -> save("first")).hasMessageContaining("Timeout");
    server.refuse(0, "");

    assertThatThrownBy(() -> save("first")).hasMessageContaining("may still arrive");
    save("second");
  }

  private byte[] store(String name, int seed) throws IOException {
    var content = new byte[100_000];
    new Random(seed).nextBytes(content);
    bucket.append(name, content);
    return content;
  }

  @ParameterizedTest
  @CsvSource({"false, 9", "true, 1"})
  void aBrokenDownloadIsResumed(boolean ignoresRanges, int breaks) throws IOException {
    byte[] content = store("object", 1);
    server.ignoreRanges(ignoresRanges);
    server.breakDownloads(breaks, 10_000);

    try (var in = bucket.read("object")) {
      assertThat(in.readAllBytes()).isEqualTo(content);
    }
  }

  @Test
  void aDownloadThatKeepsBreakingNamesTheObject() throws IOException {
    var _ = store("object", 1);
    server.ignoreRanges(true);
    server.breakDownloads(100, 10);

    assertThatThrownBy(() -> bucket.read("object").readAllBytes())
        .hasMessageStartingWith(
            "s3://backups/a/b/object: the download failed 4 times after byte 10");
  }

  @Test
  void aDownloadIsNotResumedFromAnotherVersion() throws IOException {
    var _ = store("object", 1);
    server.breakDownloads(1, 10);
    try (var in = bucket.read("object")) {
      var _ = store("object", 2);

      assertThatThrownBy(in::readAllBytes).hasMessageContaining("replaced during the download");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "403, AccessDenied, false",
    "403, QuotaExceeded, true",
    "400, XMinioAdminBucketQuotaExceeded, true",
    "507, Other, true"
  })
  void errorIsClassifiedByItsCode(int status, String code, boolean full) {
    server.refuse(status, code);

    assertThatThrownBy(() -> bucket.append("x", new byte[1]))
        .isExactlyInstanceOf(full ? BackupPlace.FullException.class : IOException.class)
        .hasMessageStartingWith("s3://backups/a/b/x: " + code)
        .hasMessageNotContaining("secret");
    assertThat(server.lastHeader("Expect")).isEqualTo("null");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refusalWithoutACodeIsExplainedByAnEmptyUpload(boolean denied) {
    server.fault =
        call -> {
          if (call.getRequestHeaders().containsKey("Expect")) {
            call.sendResponseHeaders(403, -1);
            return true;
          }
          return false;
        };
    server.refuse(denied ? 403 : 0, "AccessDenied");

    assertThatThrownBy(() -> bucket.append("x", new byte[1 << 20]))
        .isExactlyInstanceOf(denied ? IOException.class : BackupPlace.FullException.class)
        .hasMessageContaining(denied ? "AccessDenied" : "quota");
    assertThat(server.objects()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "<html><body>Sign in</body></html>", "<!doctype html><p>Sign in"})
  void webPageIsNotAnEmptyBucket(String page) {
    server.webPage = Optional.of(page);
    assertThatThrownBy(() -> SavedTimeline.list(bucket)).isInstanceOf(IOException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"status", "restore", "undo"})
  void commandFetchesEachObjectOnceAndInParallel(String command) throws IOException {
    BucketContent.generate(folder, 80, 10)
        .forEach((name, content) -> server.objects().put("backups/a/b/" + name, content));
    var fetched = new CopyOnWriteArrayList<String>();
    var together = new CountDownLatch(8);
    var overlapped = new CopyOnWriteArrayList<Boolean>();
    server.onRequest =
        path -> {
          if (path.contains("/a/b/")) {
            fetched.add(path);
          }
          if (path.matches(".*changes-\\w+-1[0-7]-.*")) {
            together.countDown();
            overlapped.add(Uninterruptibles.awaitUninterruptibly(together, Duration.ofSeconds(20)));
          }
        };
    var place = bucket.withCache();
    var temporary = new BackupDirectory(new PosixDisk(), folder);
    switch (command) {
      case "status" ->
          assertThat(Coverage.of(place).spans().getFirst().lastRevision()).isEqualTo(81);
      case "restore" -> {
        try (var saved = SavedStore.open(place, new Wanted.AtRevision(50), temporary)) {
          saved.changes(_ -> {});
        }
        assertThat(fetched).noneMatch(path -> path.matches(".*changes-\\w+-6\\d-.*"));
      }
      default -> {
        try (var saved =
            SavedRevisions.candidates(place).getFirst().open(5, temporary, _ -> {}).orElseThrow()) {
          assertThat(saved.read(0, 40, _ -> {}, () -> false)).isEqualTo(40);
          assertThat(saved.read(40, 81, _ -> {}, () -> false)).isEqualTo(81);
        }
      }
    }
    assertThat(fetched).doesNotHaveDuplicates();
    assertThat(overlapped).containsOnly(true);
  }

  @AfterEach
  void close() {
    bucket.close();
    server.close();
    store.close();
  }
}
