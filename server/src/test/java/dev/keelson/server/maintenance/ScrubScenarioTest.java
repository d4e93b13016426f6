package dev.keelson.server.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.server.KeelsonServer;
import dev.keelson.server.MemberStop;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Damage under a running member is found before it is needed, and ends that member alone. */
@Tag("DK-scrub")
@Timeout(300)
@Tag("full")
class ScrubScenarioTest {
  private static final int VICTIM = 1;
  private static final int DAMAGED = 72;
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

  @Test
  void aMemberWhoseLogIsDamagedStopsAndItsNextStartNamesThePlace() throws Exception {
    try (var cluster = new TestCluster(directory, 3, OFTEN).startAll()) {
      fill(cluster, 3);

      var stop = stopOf(cluster.server(VICTIM));
      Path segment = first(cluster.home(VICTIM).resolve("wal"), ".wal");

      flip(segment, 1_000);

      assertThat(stop.get(3, TimeUnit.MINUTES).exitCode()).isEqualTo(DAMAGED);
      othersServe(cluster);
      cluster.stop(VICTIM);
      assertThatThrownBy(() -> cluster.start(VICTIM, "--rejoin=false"))
          .isInstanceOfSatisfying(
              StartException.class, refused -> assertThat(refused.exitCode()).isEqualTo(DAMAGED))
          .hasMessageContaining(segment.getFileName().toString())
          .hasMessageContaining("offset");
    }
  }

  @Test
  void aMemberWhoseStoreIsDamagedStopsAndDoesNotStartOnItAgain() throws Exception {
    try (var cluster = new TestCluster(directory, 3, OFTEN).startAll()) {
      fill(cluster, 3);
      cluster.stop(VICTIM);
      cluster.start(VICTIM);
      var stop = stopOf(cluster.server(VICTIM));

      // RocksDB rewrites the table soon after a start, so its successor may need the damage too.
      var damaged = new HashSet<String>();
      await()
          .atMost(Duration.ofMinutes(3))
          .ignoreExceptions()
          .until(
              () -> {
                Path table = largestTableOfValues(cluster.home(VICTIM).resolve("state"));
                if (damaged.add(table.getFileName().toString())) {
                  flip(table, 100);
                }
                return stop.isDone();
              });

      assertThat(stop.get().exitCode()).isEqualTo(DAMAGED);
      othersServe(cluster);
      cluster.stop(VICTIM);
      assertThatThrownBy(() -> cluster.start(VICTIM, "--rejoin=false"))
          .isInstanceOfSatisfying(
              StartException.class, refused -> assertThat(refused.exitCode()).isEqualTo(DAMAGED))
          .satisfies(refused -> assertThat(damaged).anyMatch(refused.toString()::contains))
          .hasMessageContaining("move the data directory aside and replace the member");
    }
  }

  /** Whoever comes upon it first: here a client that reads. */
  @Test
  void damageThatIsReadBeforeItIsLookedForStopsTheMemberToo() throws Exception {
    try (var cluster = new TestCluster(directory, 3).startAll()) {
      fill(cluster, 3);
      cluster.stop(VICTIM);
      Path table = largestTableOfValues(cluster.home(VICTIM).resolve("state"));
      flip(table, 100); // before any reader can cache the block
      cluster.start(VICTIM);
      var stop = stopOf(cluster.server(VICTIM));

      assertThatThrownBy(() -> readAll(cluster.client(VICTIM))).isNotNull();

      assertThat(stop.get(3, TimeUnit.MINUTES).exitCode()).isEqualTo(DAMAGED);
      cluster.stop(VICTIM);
      assertThatThrownBy(() -> cluster.start(VICTIM, "--rejoin=false"))
          .isInstanceOfSatisfying(
              StartException.class, refused -> assertThat(refused.exitCode()).isEqualTo(DAMAGED))
          .hasMessageContaining("move the data directory aside and replace the member");
    }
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

  private static void othersServe(TestCluster cluster) {
    await().ignoreExceptions().until(() -> cluster.client(0).put("after", "1") > 0);
    assertThat(cluster.client(2).get("after")).isEqualTo("1");
  }

  private static CompletableFuture<MemberStop> stopOf(KeelsonServer member) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return member.awaitTermination();
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
        },
        Thread::startVirtualThread);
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
