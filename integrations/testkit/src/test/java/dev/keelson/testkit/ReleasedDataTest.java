package dev.keelson.testkit;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyValue;
import dev.keelson.client.LeaseState;
import dev.keelson.embedded.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The data of a member that ran the released build, 915c460, opens whole. It was killed with four
 * segments in its log, a store flushed every 100 entries and more in the log than in the store.
 */
@Tag("full")
@Tag("safety")
@Timeout(240)
class ReleasedDataTest {
  private static final long COMPACTED = 433;
  private static final long REVISION = 536;

  /** Over all keys and their history, as the released build computed it. */
  private static final long HASH = 4_182_774_894L;

  private static final long LEASE = 895_588_662_826_695_878L;

  @TempDir private Path directory;
  private EmbeddedCluster cluster;
  private KeelsonClient root;

  @BeforeEach
  void open() throws IOException {
    unpack();
    cluster = EmbeddedCluster.builder().onDisk(directory).start();
    root = login("root", "secret");
  }

  @AfterEach
  void close() {
    root.close();
    cluster.close();
  }

  private void unpack() throws IOException {
    var packed = requireNonNull(getClass().getResourceAsStream("released-data.zip"));
    try (var zip = new ZipInputStream(packed)) {
      for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = directory.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(file);
        } else {
          Files.copy(zip, file);
        }
      }
    }
  }

  private KeelsonClient login(String user, String password) {
    return KeelsonClient.builder()
        .endpoints(cluster.endpoints())
        .credentials(user, password)
        .callTimeout(Duration.ofSeconds(60))
        .build();
  }

  @Test
  void keysAndTheirHistoryAreWhatTheyWere() {
    assertThat(root.maintenance().hash(cluster.endpoint(0), REVISION)).isEqualTo(HASH);
    assertThat(root.kv().run(Get.prefix("")).revision()).isEqualTo(REVISION);

    var keys = root.kv().run(Get.prefix("key/").atRevision(REVISION)).keyValues();
    var expected =
        IntStream.range(0, 300).filter(i -> i < 100 || i >= 110 || i % 3 == 1).boxed().toList();
    assertThat(keys)
        .extracting(KeyValue::text)
        .zipSatisfy(expected, (value, i) -> assertThat(value).startsWith(lastPut(i) + " " + i));
    var before = root.kv().run(Get.key("key/001").atRevision(COMPACTED)).first();
    assertThat(before.map(KeyValue::text))
        .hasValueSatisfying(v -> assertThat(v).startsWith("first 1 "));
  }

  private static String lastPut(int number) {
    return switch (number % 3) {
      case 0 -> "second";
      case 1 -> "third";
      default -> "first";
    };
  }

  @Test
  void itsLeaseHoldsItsKeysAndCanBeRevoked() {
    Optional<LeaseState> lease = root.leases().find(LEASE);
    assertThat(lease.orElseThrow().keys()).hasSize(2);

    root.leases().revoke(LEASE);

    assertThat(root.kv().run(Get.prefix("leased/")).keyValues()).isEmpty();
  }

  @Test
  void itsUsersLogInWithTheirPasswordsAndRights() {
    try (var reader = login("reader", "also secret")) {
      assertThat(reader.kv().get("key/000")).isPresent();
      assertThatThrownBy(() -> reader.kv().put("key/000", "mine"))
          .isInstanceOf(AccessDeniedException.class);
    }
  }

  @Test
  void itTakesWritesAndKeepsThemOverAnotherStart() {
    long written = root.kv().put("new", "value");
    assertThat(written).isEqualTo(REVISION + 1);

    cluster.kill(0);
    cluster.restart(0);

    assertThat(root.kv().get("new").map(KeyValue::text)).contains("value");
    assertThat(directory.resolve("m0")).isDirectoryContaining("glob:**/MEMBER");
    assertThat(directory.resolve("m0/member")).doesNotExist();
  }
}
