package dev.keelson.server.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.server.Scrape;
import dev.keelson.server.StartException;
import dev.keelson.server.TestClient;
import dev.keelson.server.TestCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage under a running member is found before it is needed, and is repaired in place. */
@Tag("DK-scrub")
@Timeout(300)
@Tag("full")
class ScrubScenarioTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String[] OFTEN = {"--scrub-interval=1s", "--scrub-rate-bytes=1GiB"};

  @TempDir private Path directory;

  @Test
  void aSoundMemberIsReadAgainAndAgainAndServes() throws StartException {
    try (var cluster = new TestCluster(directory, 1, OFTEN).startAll()) {
      fill(cluster, 1);
      cluster.stop(0);
      cluster.start(0); // with what it had in memory in files

      await()
          .untilAsserted(
              () -> {
                var scrape = Scrape.of(cluster.clientPort(0));
                assertThat(scrape.value("keelson_scrub_passes_total")).isGreaterThan(2);
                assertThat(scrape.value("keelson_scrub_bytes_total")).isGreaterThan(50_000);
              });
      assertThat(cluster.client(0).get("key-7")).startsWith("value");
    }
  }

  @ParameterizedTest(name = "{0} members")
  @ValueSource(ints = {1, 3})
  @Tag("DK-repair")
  @Tag("safety")
  void corruptWalRecordIsDroppedWhileTheMemberServes(int members) throws Exception {
    try (var cluster = new TestCluster(directory, members, OFTEN).startAll()) {
      fill(cluster, members);
      Path segment = first(cluster.home(0).resolve("wal"), ".wal");
      flip(segment, 1_000);

      await().atMost(PATIENCE).until(() -> Files.notExists(segment));
      assertThat(repairs(cluster, "wal")).isOne();
      assertServesAcrossARestart(cluster);
    }
  }

  @Test
  @Tag("DK-repair")
  @Tag("safety")
  void corruptWalRecordIsDroppedDuringAStart() throws Exception {
    try (var cluster = new TestCluster(directory, 1).startAll()) {
      fill(cluster, 1);
      cluster.stop(0);
      flip(first(cluster.home(0).resolve("wal"), ".wal"), 1_000);
      cluster.start(0);

      assertThat(repairs(cluster, "wal")).isOne();
      assertServesAcrossARestart(cluster);
    }
  }

  @Test
  void corruptTableIsFoundAndReplaced() throws Exception {
    try (var cluster = new TestCluster(directory, 3, OFTEN).startAll()) {
      fill(cluster, 3);
      cluster.stop(0);
      cluster.start(0);
      // RocksDB rewrites the table soon after a start, so its successor may need the damage too.
      var damaged = new HashSet<String>();
      await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .until(
              () -> {
                if (repairs(cluster, "store") == 1) {
                  return true;
                }
                Path table = largestTableOfValues(cluster.home(0).resolve("state/store-1"));
                if (damaged.add(table.getFileName().toString())) {
                  flip(table, 100);
                }
                return false;
              });
      assertServesAcrossARestart(cluster);
    }
  }

  private static double repairs(TestCluster cluster, String part) {
    return Scrape.of(cluster.clientPort(0))
        .value("keelson_disk_repairs_total{part=\"%s\"}".formatted(part));
  }

  private static void assertServesAcrossARestart(TestCluster cluster) throws StartException {
    readAll(cluster.client(0));
    cluster.stop(0);
    cluster.start(0, "--rejoin=false");
    await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> readAll(cluster.client(0)));
    assertThat(repairs(cluster, "wal") + repairs(cluster, "store")).isZero();
  }

  private static void fill(TestCluster cluster, int members) {
    for (int i = 0; i < 100; i++) {
      cluster.client(0).put("key-" + i, "value".repeat(100) + i);
    }
    for (int member = 0; member < members; member++) {
      assertThat(cluster.client(member).get("key-99")).as("applied by %d", member).isNotEmpty();
    }
  }

  private static void readAll(TestClient client) {
    for (int i = 0; i < 100; i++) {
      assertThat(client.get("key-" + i)).isNotEmpty();
    }
  }

  private static Path first(Path within, String suffix) throws IOException {
    try (var files = Files.list(within)) {
      return files
          .filter(file -> file.toString().endsWith(suffix))
          .sorted()
          .findFirst()
          .orElseThrow();
    }
  }

  /** The properties of a table name its column family. */
  private static Path largestTableOfValues(Path state) throws IOException {
    var tables = new ArrayList<Path>();
    try (var files = Files.walk(state)) {
      for (Path file : files.filter(one -> one.toString().endsWith(".sst")).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains("changes")) {
          tables.add(file);
        }
      }
    }
    return Collections.max(tables, Comparator.comparingLong(file -> file.toFile().length()));
  }

  private static void flip(Path file, long at) throws IOException {
    try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      var one = ByteBuffer.allocate(1);
      channel.read(one, at);
      one.put(0, (byte) (one.get(0) ^ 1)).flip();
      channel.write(one, at);
    }
  }
}
